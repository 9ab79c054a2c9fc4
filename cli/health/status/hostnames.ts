import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Certificate } from "../../../base/kubernetes/kinds/certManager";
import { gatewayNamespace } from "../../../config/model/network/gatewayListeners";
import { homeNamespace } from "../../../config/model/network/appAccess";
import { gatewayRecord } from "../../../config/model/cluster/hostnames";
import { managedZones } from "../../../config/model/dns/managedZones";
import { isWithin } from "../../../config/sections/values/dnsNames";
import { plural } from "../../base/terminal/amounts";
import {
  conditionOf,
  createdAt,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import { certificateOf, isRenewalLate, issuanceMessage, namesOf } from "../verify/certificates";
import { daySeconds, limited, recreate, type StatusContext } from "./context";
import { wayInProblems } from "./needs";
import { judgeNodes } from "./nodes";
import type { ObjectStatus, Problem, Subject } from "./report";

/* Routes, certificates and DNS records, as the cluster sees them. `hybrid verify` tests them from outside. */

export const hostnamesIn = ({ cluster }: StatusContext, namespace: string): readonly string[] => [
  ...new Set(cluster.in(namespace, "routes").flatMap((route) => route.spec?.hostnames ?? [])),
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
    return "the cluster creates it within minutes. Otherwise check its token and its zone: docs/applications/host-names.md#zones-at-a-provider";
  const addresses = judgeNodes(context).filter(({ address }) => address !== "");
  const deployed = new Map(addresses.map((node) => [node.name, node.address]));
  const { type, values } = gatewayRecord(settings, deployed);
  return `create the record ${name}. ${type} ${values.join(", ")}`;
}

const lacksRecord =
  /no such host|NXDOMAIN|not yet propagated|find the SOA record|determine authoritative/i;

function certificateProblem(
  context: StatusContext,
  certificate: Certificate,
  name: string,
  command: string,
): Problem | undefined {
  const { cluster } = context;
  const end = certificate.status?.notAfter;
  const expired = end ? cluster.secondsSince(end) : 0;
  const isLate = isRenewalLate(certificate, (time) => cluster.secondsSince(time));
  if (isReady(certificate) && expired <= 0 && !isLate) return undefined;
  const isPublic = namespaceOf(certificate) === gatewayNamespace;
  const seen = {
    kind: "certificate",
    certificate: qualifiedName(certificate),
    detail: issuanceMessage(certificate, cluster.lists.challenges),
    next: `${isPublic ? "check its DNS record, and without a VPS the port forward of port 80: " : ""}${command}`,
  } as const;
  const subject = `the certificate of ${name}`;
  const renew = { ...seen, next: `${seen.next} (docs/runbooks/alerts.md#certificateexpires)` };
  if (expired > 0)
    return {
      ...renew,
      state: "down",
      cause: `${subject} has expired`,
      impact: "its clients refuse to connect",
    };
  if (isReady(certificate)) {
    const cause = `${subject} is not renewed, and expires within ${plural(Math.ceil(-expired / daySeconds), "day")}`;
    return {
      ...renew,
      state: "degraded",
      cause,
      impact: "its clients connect until then",
      isOverdue: true,
    };
  }
  const wait: Problem = lacksRecord.test(seen.detail)
    ? {
        ...seen,
        kind: "dns",
        state: "pending",
        cause: `${subject} waits for its DNS record`,
        next: recordStep(context, name),
      }
    : { ...seen, state: "pending", cause: `${subject} is not issued` };
  const since = conditionOf(certificate, "Ready")?.lastTransitionTime ?? createdAt(certificate);
  return limited(cluster, wait, since, "down");
}

function certificateProblems(
  context: StatusContext,
  hostnames: readonly string[],
  isHomeOnly = false,
): readonly Problem[] {
  const all = context.cluster.in(isHomeOnly ? homeNamespace : gatewayNamespace, "certificates");
  const command = `hybrid verify --stack ${context.stack} --only https`;
  return hostnames.flatMap((name) => {
    const own = certificateOf(name, all);
    return (own === undefined ? undefined : certificateProblem(context, own, name, command)) ?? [];
  });
}

/** The Certificates whose fault no row reports. One that is not ready and has no listener is judged with the operators. */
export function otherCertificates(
  context: StatusContext,
  rows: readonly Subject[],
): readonly ObjectStatus[] {
  const { cluster } = context;
  const reported = new Set(
    rows.flatMap(({ problems }) => problems.map((problem) => problem.certificate)),
  );
  return cluster.lists.certificates.flatMap((certificate): readonly ObjectStatus[] => {
    const [namespace, key] = [namespaceOf(certificate), qualifiedName(certificate)];
    const hasListener = [gatewayNamespace, homeNamespace].includes(namespace);
    if (reported.has(key) || (!hasListener && !isReady(certificate))) return [];
    const command = `kubectl -n ${namespace} describe certificate ${nameOf(certificate)}`;
    const problem = certificateProblem(
      context,
      certificate,
      namesOf(certificate)[0] ?? key,
      command,
    );
    const source = cluster.isOfTenant(namespace) ? "tenant" : "cluster";
    return problem
      ? [{ name: `Certificate ${key}`, source, state: problem.state, problems: [problem] }]
      : [];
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
    certificateProblems(context, hostnamesIn(context, namespace)).some(
      ({ state }) => state !== "degraded",
    );
  return [
    ...namespaces.flatMap((namespace) => wayInProblems(context, namespace, awaits(namespace))),
    ...pending,
  ];
}

/** Whether the Gateway has certificates, and all of them are issued. */
export function hasCertificates({ cluster }: Pick<StatusContext, "cluster">): boolean {
  const all = cluster.lists.certificates.filter(
    (certificate) => certificate.spec?.issuerRef?.kind === "ClusterIssuer",
  );
  return all.length > 0 && all.every(isReady);
}
