import { isReady } from "../../../components/kubernetes/readiness";
import { type Json, textAt } from "../../../config/json";
import { gatewayNamespace } from "../../../config/planning/gatewayListeners";
import { homeNamespace } from "../../../config/planning/homeAccess";
import { gatewayRecord } from "../../../config/planning/hostnames";
import { managedZones } from "../../../config/planning/zones/managedZones";
import { isWithin } from "../../../config/planning/zones/names";
import { pendingReason } from "../verify/checks/https";
import { textsAt } from "../verify/hostnames";
import { recreate, type StatusContext } from "./context";
import { wayInProblems } from "./needs";
import { judgeNodes } from "./nodes";
import type { Problem } from "./report";

/* Routes, certificates and DNS records, as the cluster sees them. `hybrid verify` tests them from outside. */

export const hostnamesIn = ({ cluster }: StatusContext, namespace: string): readonly string[] => [
  ...new Set(cluster.in(namespace, "routes").flatMap((one) => textsAt(one, "spec", "hostnames"))),
];

export const urlsOf = (hostnames: readonly string[]): readonly string[] =>
  hostnames.filter((name) => !name.startsWith("*")).map((name) => `https://${name}`);

export function routeProblems(
  context: StatusContext,
  namespace: string,
  hostnames: readonly string[],
): readonly Problem[] {
  if (context.cluster.unread.routes !== undefined) return [];
  const routed = hostnamesIn(context, namespace);
  const absent = hostnames.filter((name) => !routed.includes(name));
  if (absent.length === 0) return [];
  const cause = `${absent.join(", ")} has no route`;
  return [{ kind: "route", state: "down", cause, next: recreate(context) }];
}

function recordStep(context: StatusContext, name: string): string {
  const { settings, stack } = context;
  if (settings.dns.zones.some((zone) => isWithin(name, zone.name)))
    return `delegate its zone at the registrar, and test it: hybrid verify --stack ${stack} --only delegation`;
  if (managedZones(settings.dns).some((zone) => isWithin(name, zone)))
    return "the cluster creates it within minutes. Otherwise check its token and its zone: docs/dns.md#zones-at-a-provider";
  const addresses = judgeNodes(context).filter(({ address }) => address !== "");
  const deployed = new Map(addresses.map((node) => [node.name, node.address]));
  const { type, values } = gatewayRecord(settings, deployed);
  return `create the record ${name}. ${type} ${values.join(", ")}`;
}

const lacksRecord =
  /no such host|NXDOMAIN|not yet propagated|find the SOA record|determine authoritative/i;

const hasExpired = ({ cluster }: StatusContext, certificate: Json): boolean =>
  textAt(certificate, "status", "notAfter") !== "" &&
  cluster.secondsSince(textAt(certificate, "status", "notAfter")) > 0;

function certificateProblems(
  context: StatusContext,
  hostnames: readonly string[],
  isHomeOnly = false,
): readonly Problem[] {
  const { cluster, stack } = context;
  const namespace = isHomeOnly ? homeNamespace : gatewayNamespace;
  const certificates = cluster.in(namespace, "certificates");
  const unready = certificates.filter((one) => !isReady(one));
  if (unready.length === 0) return [];
  return hostnames.flatMap((name): readonly Problem[] => {
    const challenges = cluster.in(namespace, "challenges");
    const detail = pendingReason({ name, isHomeOnly }, certificates, challenges);
    if (detail === undefined) return [];
    const next = `hybrid verify --stack ${stack} --only https`;
    const isExpired = unready
      .filter((one) => hasExpired(context, one))
      .flatMap((one) => textsAt(one, "spec", "dnsNames"))
      .some((one) => [name, name.replace(/^[^.]+/, "*")].includes(one));
    if (isExpired) {
      const cause = `the certificate of ${name} has expired`;
      return [{ kind: "certificate", state: "down", cause, detail, next }];
    }
    if (lacksRecord.test(detail)) {
      const cause = "its DNS record is pending, and the certificate waits for it";
      return [{ kind: "dns", state: "pending", cause, next: recordStep(context, name) }];
    }
    const cause = `the certificate of ${name} is pending`;
    return [{ kind: "certificate", state: "pending", cause, detail, next }];
  });
}

/** What keeps a visitor from the routes of these namespaces. */
export function visitProblems(
  context: StatusContext,
  namespaces: readonly string[],
  hostnames: readonly string[],
  isHomeOnly = false,
): readonly Problem[] {
  const pending = certificateProblems(context, hostnames, isHomeOnly);
  const awaits = (namespace: string): boolean =>
    certificateProblems(context, hostnamesIn(context, namespace)).length > 0;
  return [...namespaces.flatMap((one) => wayInProblems(context, one, awaits(one))), ...pending];
}

/** Whether the Gateway has certificates, and all of them are issued. */
export function hasCertificates({ cluster }: Pick<StatusContext, "cluster">): boolean {
  const all = cluster.lists.certificates.filter(
    (one) => textAt(one, "spec", "issuerRef", "kind") === "ClusterIssuer",
  );
  return all.length > 0 && all.every(isReady);
}
