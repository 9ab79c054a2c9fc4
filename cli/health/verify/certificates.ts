import { isReady } from "../../../components/kubernetes/readiness";
import { type Json, numberAt, textAt } from "../../../config/base/json";
import { conditionOf, namespaceOf } from "../../stack/cluster/objects";
import { textsAt } from "./hostnames";

/* What `status` and `verify` read of a Certificate of cert-manager. */

export const namesOf = (certificate: Json): readonly string[] =>
  textsAt(certificate, "spec", "dnsNames");

/** The certificate of a host name, or else that of its wildcard. */
export const certificateOf = (name: string, all: readonly Json[]): Json | undefined =>
  [name, name.replace(/^[^.]+/, "*")].flatMap((wanted) =>
    all.filter((one) => namesOf(one).includes(wanted)),
  )[0];

/** A Certificate stays ready while its renewal fails. A renewal may take an hour, and fail twice. */
export function isRenewalLate(certificate: Json, secondsSince: (time: string) => number): boolean {
  const due = textAt(certificate, "status", "renewalTime");
  return (
    (due !== "" && secondsSince(due) > 3_600) ||
    numberAt(certificate, "status", "failedIssuanceAttempts") > 2
  );
}

/** Why it is not issued or not renewed, in the words of cert-manager. */
export function issuanceMessage(certificate: Json, challenges: readonly Json[]): string {
  // A Challenge names a wildcard without its first label.
  const domains = new Set(namesOf(certificate).map((one) => one.replace("*.", "")));
  const reasons = challenges
    .filter(
      (one) =>
        namespaceOf(one) === namespaceOf(certificate) &&
        domains.has(textAt(one, "spec", "dnsName")),
    )
    .map((one) => textAt(one, "status", "reason"));
  const types = isReady(certificate) ? ["Issuing"] : ["Issuing", "Ready"];
  const messages = types.map((type) => textAt(conditionOf(certificate, type), "message"));
  return [...reasons, ...messages].find(Boolean) ?? "cert-manager has not processed it";
}
