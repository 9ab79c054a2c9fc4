import {
  type Failure,
  type FailureImpact,
  failureImpact,
} from "../../../config/model/cluster/failureImpact";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Site } from "../../../config/sections/settings";
import { appsIn } from "../../../platform/apps/model/resolved";
import { plural } from "../../base/terminal/amounts";
import { type ClusterMap, isNameServer, quorumServices } from "./model";
import { type WorkloadOutcome, outcomesOf } from "./outcomes";

export interface ServiceOutcome extends WorkloadOutcome {
  readonly name: string;
}

/** A failure, and its effects. The first scenario of a map adds no failure to the present state. */
export interface Scenario {
  /** Also the fragment of its URL. */
  readonly id: string;
  /** What fails, such as `host pve`. */
  readonly subject: string;
  readonly failure: Failure;
  readonly services: readonly ServiceOutcome[];
  /** In the order of the map's workloads. */
  readonly workloads: readonly WorkloadOutcome[];
  readonly note: string | undefined;
}

export const siteTitles: Readonly<Record<Site, string>> = { vps: "Hetzner", home: "Home" };

const linkNote = "Requests that enter at Hetzner do not reach pods at home.";

function counted(
  name: string,
  left: number,
  all: number,
  noun: string,
  works = left > 0,
): ServiceOutcome {
  const reason = `${left} of ${plural(all, noun)} up`;
  if (!works) return { name, state: "down", reason };
  if (left >= all) return { name, state: "up", reason };
  return { name, state: "degraded", reason, count: { some: left, all, are: "up" } };
}

/** It counts the worst state, and is down if most applications are. */
function applications(outcomes: readonly WorkloadOutcome[]): ServiceOutcome {
  const name = "Applications";
  const all = outcomes.length;
  const count = (test: (outcome: WorkloadOutcome) => boolean): number =>
    outcomes.filter(test).length;
  const down = count(({ state }) => state === "down");
  const [worst, ...others] = Object.entries({
    down,
    restarting: count(({ state }) => state === "moves"),
    degraded: count(({ lacksDependency }) => lacksDependency === true),
  }).filter(([, number]) => number > 0);
  if (worst === undefined) return counted(name, all, all, "app");
  const parts = others.map(([word, number]) => `${number} ${word}`);
  return {
    name,
    state: 2 * down > all ? "down" : "degraded",
    reason: [`${worst[1]} of ${plural(all, "app")} ${worst[0]}`, ...parts].join(", "),
    count: { some: worst[1], all, are: worst[0] },
  };
}

function servicesOf(
  { settings, workloads }: ClusterMap,
  impact: FailureImpact,
  outcomes: readonly WorkloadOutcome[],
): readonly ServiceOutcome[] {
  const { entry, homeEntry } = topologyOf(settings);
  const count = (test: (node: NodeSettings) => boolean): number =>
    allNodes(settings).filter(test).length;
  const ofWorkload = (section: keyof typeof quorumServices): ServiceOutcome[] => {
    const name = quorumServices[section];
    const index = workloads.findIndex(
      (workload) => workload.section === section && workload.name === name,
    );
    const [outcome, size] = [outcomes[index], workloads[index]?.pods.length ?? 0];
    if (outcome === undefined) return [];
    return [{ name, ...outcome, reason: outcome.reason || `${size} of ${plural(size, "pod")} up` }];
  };
  const ofApps = outcomes.filter((_, index) => workloads[index]?.kind === "app");
  const controlPlanes = count(({ role }) => role === "controlplane");
  const nameServers = count(({ name }) => isNameServer(settings, name));
  return [
    counted("Kubernetes API", impact.etcdMembers, controlPlanes, "member", impact.etcdHasQuorum),
    counted("Ingress", impact.ingressOn.length, entry.nodes.length, "node"),
    ...(homeEntry.length > 0
      ? [counted("LAN ingress", impact.homeIngressOn.length, homeEntry.length, "node")]
      : []),
    ...(settings.dns.zones.length > 0
      ? [counted("DNS", impact.dnsOn.length, nameServers, "server")]
      : []),
    ...ofWorkload("dns"),
    ...ofWorkload("vault"),
    ...(ofApps.length > 0 ? [applications(ofApps)] : []),
  ];
}

/** The present state, then the failure of each site, host and node, and of the link between the sites. */
export function scenariosOf(map: ClusterMap): readonly Scenario[] {
  const { settings, nodes } = map;
  const { domains, sites } = topologyOf(settings);
  const absent = nodes.filter(({ problem }) => problem !== undefined).map(({ name }) => name);
  const scenario = (id: string, subject: string, own: Failure, note?: string): Scenario => {
    const failure = { ...own, nodes: [...new Set([...absent, ...(own.nodes ?? [])])] };
    const impact = failureImpact(settings, failure, appsIn(settings));
    const workloads = outcomesOf(map, failure, impact);
    return { id, subject, failure, services: servicesOf(map, impact, workloads), workloads, note };
  };
  const ofDomains = (wanted: "site" | "host"): Scenario[] =>
    domains
      .filter(({ kind }) => kind === wanted)
      .map(({ kind, name, nodes: lost }) =>
        scenario(
          `${kind}-${name}`,
          kind === "site" ? `the site ${siteTitles[name as Site]}` : `the host ${name}`,
          { nodes: lost.map((node) => node.name) },
          kind === "host" && settings.sites.home.proxmox.ha
            ? "This is the state until Proxmox HA has restarted the VMs on another host."
            : undefined,
        ),
      );
  return [
    scenario("now", "nothing", {}),
    ...ofDomains("site"),
    ...(sites.length > 1
      ? [scenario("link", "the link between the sites", { siteLink: true }, linkNote)]
      : []),
    ...ofDomains("host"),
    ...nodes.map(({ name }) => scenario(`node-${name}`, name, { nodes: [name] })),
  ];
}
