import { minimumAdminPrefixLength } from "../../../base/specialNetworks";
import { ipv4AddressCount, isWithin } from "../../read/addresses";
import {
  clusterPorts,
  isCovered,
  isWorld,
  opened,
  overlaps,
  portSpan,
  type PortSpan,
  spanText,
} from "../../read/firewalls";
import { nameList } from "../../engine/nameList";
import { programInputs } from "../../engine/program";
import { type Finding, type Report, resourceRule, type Settings } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, formatJson, toStrings, valueAt } from "../../../base/values";

const thresholds = {
  publicPorts: nameList(
    "Ports that may be open to everyone. Default: those of the cluster and `hybrid:network.publishedPorts`.",
    ...clusterPorts,
    "80/tcp",
    "443/tcp",
  ),
  openPorts: nameList(
    "Further ports, such as `25/tcp`, or `22/tcp from 203.0.113.7/32` for one client.",
  ),
  adminCidrs: nameList("Networks of `hybrid:network.adminCidrs`."),
  kubernetesCidrs: nameList("Networks of `hybrid:network.kubernetesCidrs`, for port 6443 only."),
  adminPorts: nameList(
    "Ports that may be open to administrators' networks only: Kubernetes and Talos.",
    "6443/tcp",
    "50000/tcp",
  ),
  shortestAdminPrefixIpv4: {
    type: "integer",
    minimum: 1,
    maximum: 32,
    default: minimumAdminPrefixLength.ipv4,
    description: "An IPv4 source with a shorter prefix, in bits, counts as the internet.",
  },
  shortestAdminPrefixIpv6: {
    type: "integer",
    minimum: 1,
    maximum: 128,
    default: minimumAdminPrefixLength.ipv6,
    description: "An IPv6 source with a shorter prefix, in bits, counts as the internet.",
  },
  maximumAdminIpv4Addresses: {
    type: "integer",
    minimum: 1,
    default: 2 ** (32 - minimumAdminPrefixLength.ipv4),
    description: "Most IPv4 addresses that an administrators' port may be open to.",
  },
} as const;

/** Messages never suggest opening these services to the internet. */
const internalPorts = [
  "22/tcp",
  "2379-2383/tcp",
  "3306/tcp",
  "3389/tcp",
  "4240-4245/tcp",
  "5432/tcp",
  "6379/tcp",
  "7445/tcp",
  "8472/udp",
  "9962-9965/tcp",
  "10250-10259/tcp",
  "11434/tcp",
  "50001/tcp",
].map(portSpan);

/** Sources by administrators' port. */
type AdminSources = Map<string, string[]>;

/** Administrators' networks, from the stack file or else from the cluster; undefined without both. */
function stackAdminCidrs(configured: readonly string[]): readonly string[] | undefined {
  if (configured.length > 0) return configured;
  const clusters = programInputs.resources.filter(
    ({ type }) => type === resourceType.hybridCluster,
  );
  if (clusters.length === 0) return undefined;
  return clusters.flatMap(({ props }) => toStrings(props["adminCidrs"]));
}

/** The narrowest setting that allows a port; undefined where a message should not offer one. */
function permission(
  span: PortSpan,
  sources: readonly string[],
  { openPorts, shortestAdminPrefixIpv4, shortestAdminPrefixIpv6 }: Settings<typeof thresholds>,
): Finding["allowedBy"] {
  if (span.from === 0 || span.from !== span.to) return undefined;
  const port = spanText(span);
  const isPublic = sources.some((source) =>
    isWorld(source, shortestAdminPrefixIpv4, shortestAdminPrefixIpv6),
  );
  if (!isPublic) {
    return { openPorts: [...openPorts, ...sources.map((source) => `${port} from ${source}`)] };
  }
  const isInternal = internalPorts.some((internal) => overlaps(internal, span));
  return isInternal ? undefined : { openPorts: [...openPorts, port] };
}

/** Checks one rule of a firewall, and collects the sources of administrators' ports. */
function checkRule(
  rule: unknown,
  firewall: string,
  settings: Settings<typeof thresholds>,
  adminSources: AdminSources,
  report: Report,
): void {
  if (valueAt(rule, "direction") === "out") return;
  const span = opened(rule);
  if (span === undefined) {
    const subject = `firewall '${firewall}'`;
    const actual = `opens port ${formatJson(valueAt(rule, "port"))}`;
    report({ subject, actual, expected: "a port, a range such as 80-90, or any" });
    return;
  }
  // Path MTU discovery needs ICMP, which reaches no service.
  if (span.protocol === "icmp") return;
  const { publicPorts, openPorts, adminPorts, kubernetesCidrs } = settings;
  const kubernetesClients = kubernetesCidrs.map((cidr) => `6443/tcp from ${cidr}`);
  const entries = [...publicPorts, ...openPorts, ...kubernetesClients].map((text) => {
    const [port = "", client] = text.split(" from ");
    return { span: portSpan(port), client };
  });
  const isAllowed = (source?: string): boolean => {
    const usable = entries.filter(
      ({ client }) => client === undefined || (source !== undefined && isWithin(source, client)),
    );
    return isCovered(
      span,
      usable.map((entry) => entry.span),
    );
  };
  if (isAllowed()) return;

  const isAdminPort = isCovered(span, [
    ...entries.filter(({ client }) => client === undefined).map((entry) => entry.span),
    ...adminPorts.map(portSpan),
  ]);
  const { shortestAdminPrefixIpv4, shortestAdminPrefixIpv6 } = settings;
  const refused: string[] = [];
  const cidrs = stackAdminCidrs(settings.adminCidrs);
  collectUnknowns([
    ...elementReaders(valueAt(rule, "sourceIps")).map((read) => () => {
      const source = String(read());
      if (isAllowed(source)) return;
      if (!isWorld(source, shortestAdminPrefixIpv4, shortestAdminPrefixIpv6)) {
        for (const port of adminPorts.filter((adminPort) => overlaps(portSpan(adminPort), span))) {
          adminSources.set(port, [...(adminSources.get(port) ?? []), source]);
        }
        const isAdmin = cidrs?.some((cidr) => isWithin(source, cidr)) ?? isAdminPort;
        if (isAdmin) return;
      }
      refused.push(source);
    }),
    () => {
      if (refused.length === 0) return;
      const networks = cidrs === undefined ? "" : ` (${cidrs.join(", ") || "none"})`;
      report({
        subject: `firewall '${firewall}' port ${spanText(span)}`,
        actual: `is open to ${refused.join(", ")}`,
        expected: `only adminCidrs of \`hybrid:network\`${networks}`,
        allowedBy: isAdminPort ? undefined : permission(span, refused, settings),
      });
    },
  ]);
}

/** Many narrow sources together can be the internet. */
function checkTogether(
  adminSources: AdminSources,
  firewall: string,
  maximum: number,
  report: Report,
): void {
  for (const [port, sources] of adminSources) {
    const count = ipv4AddressCount(sources);
    if (count <= maximum) continue;
    report({
      subject: `firewall '${firewall}' port ${port}`,
      actual: `is open to ${count} IPv4 addresses in all`,
      expected: `administrators' networks of ${maximum} addresses at most`,
    });
  }
}

/** VXLAN, etcd and the kubelet trust their network. Between nodes, KubeSpan carries them. */
export const openPortsAreAllowlisted = resourceRule(
  {
    name: "open-ports-are-allowlisted",
    description:
      "Firewalls open only KubeSpan's port and the published ports to everyone. Other ports are open only to administrators.",
    severity: "critical",
    noAdmissionPolicy: "Firewalls are not Kubernetes objects.",
    remediationSteps:
      "remove the firewall rule, or limit `sourceIps` to the address of one client.",
    thresholds,
  },
  ({ type, name, props }, settings, report) => {
    if (type !== resourceType.firewall) return;
    const adminSources: AdminSources = new Map();
    collectUnknowns([
      ...elementReaders(props["rules"]).map((read) => () => {
        checkRule(read(), name, settings, adminSources, report);
      }),
      () => {
        checkTogether(adminSources, name, settings.maximumAdminIpv4Addresses, report);
      },
    ]);
  },
);
