import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Certificate, Challenge } from "../../../base/kubernetes/kinds/certManager";
import { conditionOf, namespaceOf } from "../../stack/cluster/objects";

/* What `status` and `verify` read of a Certificate of cert-manager. */

export const namesOf = (certificate: Certificate): readonly string[] =>
  certificate.spec?.dnsNames ?? [];

/** The certificate of a host name, or else that of its wildcard. */
export const certificateOf = (name: string, all: readonly Certificate[]): Certificate | undefined =>
  [name, name.replace(/^[^.]+/, "*")].flatMap((wanted) =>
    all.filter((certificate) => namesOf(certificate).includes(wanted)),
  )[0];

/** A Certificate stays ready while its renewal fails. A renewal may take an hour, and fail twice. */
export function isRenewalLate(
  certificate: Certificate,
  secondsSince: (time: string) => number,
): boolean {
  const { renewalTime, failedIssuanceAttempts } = certificate.status ?? {};
  if (renewalTime && secondsSince(renewalTime) > 3_600) return true;
  return (failedIssuanceAttempts ?? 0) > 2;
}

/** Why it is not issued or not renewed, in the words of cert-manager. */
export function issuanceMessage(
  certificate: Certificate,
  challenges: readonly Challenge[],
): string {
  // A Challenge names a wildcard without its first label.
  const domains = new Set(namesOf(certificate).map((name) => name.replace("*.", "")));
  const reasons = challenges
    .filter((challenge) => namespaceOf(challenge) === namespaceOf(certificate))
    .filter((challenge) => domains.has(challenge.spec?.dnsName ?? ""))
    .map((challenge) => challenge.status?.reason);
  const types = isReady(certificate) ? ["Issuing"] : ["Issuing", "Ready"];
  const messages = types.map((type) => conditionOf(certificate, type)?.message);
  return [...reasons, ...messages].find(Boolean) ?? "cert-manager has not processed it";
}
