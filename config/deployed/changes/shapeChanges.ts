import { featureKeyOf } from "../state/features";
import { portText, publicPortsOf } from "../../model/network/ports";
import { gatewayNames } from "../../model/cluster/hostnames";
import { editFix, settingFix } from "../../problems/fix";
import { valueAt } from "../../../base/json";
import { formatValue, type Problem } from "../../problems/problem";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings, Site } from "../../sections/settings";
import { type DeployedNode, patchValue } from "../state/nodes";
import { type DeployedStack, fixedResources, fixedSettingProblems } from "./fixedSettings";
import { nodeChanges } from "./nodeChanges";
import { type RefusedChange, refusedChange } from "./refusedChange";
import {
  hasSite,
  majorityOf,
  type Topology,
  type TopologyNode,
  topologyOf,
} from "../../model/nodes/topology";

/* Changes of the topology of a running cluster. */

const has = ({ urns }: DeployedStack, resource: RegExp): boolean =>
  urns.some((urn) => resource.test(urn));

/** Whether the cluster has its network, and with it all nodes of its first stack file. */
const isRunning = (deployed: DeployedStack): boolean =>
  has(deployed, /:ClusterNetwork\$.*:Release::/);

/** The deployed nodes that had an entry in the stack file. The owner's code can create further ones. */
export const listedDeployedNodes = ({
  nodes = [],
  listedNodes = [],
  addedNodes = [],
}: DeployedStack): readonly DeployedNode[] => {
  const names = [...listedNodes, ...addedNodes];
  return nodes.filter(({ name }) => names.length === 0 || names.includes(name));
};

/** The topology of deployed nodes, whose core is the site with the majority of the control planes. */
function topologyOfDeployed(nodes: readonly TopologyNode[]): Topology<TopologyNode> {
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  const onVps = controlPlanes.filter(({ site }) => site === "vps");
  const core = onVps.length >= majorityOf(controlPlanes) ? "vps" : "home";
  return topologyOf({ nodes, cluster: { core } });
}

/** The sites of the deployed core and entry; undefined during the first deployment. */
function deployedSites(
  deployed: DeployedStack,
): Readonly<Record<"core" | "entry", Site>> | undefined {
  const { listedRoles = [], nodes = [] } = deployed;
  const known = listedRoles.length > 0 ? listedRoles : nodes;
  if (!isRunning(deployed) || known.length === 0) return undefined;
  // A lost node keeps its machine config in the state. A node that has never joined has none.
  const hasJoined = ({ name }: TopologyNode): boolean =>
    deployed.urns.some((urn) => urn.endsWith(`${resourceType.configurationApply}::${name}`));
  const entry = hasSite({ nodes: known.filter(hasJoined) }, "vps") ? "vps" : "home";
  return { core: topologyOfDeployed(known).core, entry };
}

/** Changes of the shape that have no tested procedure. */
function unsupportedChange(settings: Settings, deployed: DeployedStack): Problem | undefined {
  const [before, after] = [deployedSites(deployed), topologyOf(settings)];
  const refused = (change: string, fix: string): Problem => ({
    path: "nodes",
    message: `a running cluster cannot ${change}.\n    to change it: create another cluster, and move the data there (docs/runbooks/disaster.md#move-to-another-stack)`,
    ...editFix(fix),
  });
  if (before === undefined) return undefined;
  const hasVpsControlPlane = settings.nodes.some(
    ({ site, role }) => site === "vps" && role === "controlplane",
  );
  if (before.entry === "home" && hasVpsControlPlane) {
    return refused(
      "get its first VPS as a control plane",
      "keep the control planes at home, and give each VPS 'role: worker' (docs/runbooks/nodes.md#add-a-vps)",
    );
  }
  if (before.core !== after.core) {
    return refused(
      `move its core to site ${after.core}`,
      `keep the majority of the control planes on site ${before.core}`,
    );
  }
  const losesVps = before.entry === "vps" && after.entry.site === "home";
  return losesVps ? refused("lose its last VPS", "keep a node with 'site: vps'") : undefined;
}

/** The Kubernetes provider connects once, before the new control planes have joined. */
function newApiEndpoint(settings: Settings, deployed: DeployedStack): readonly RefusedChange[] {
  const { nodes = [], listedNodes = [] } = deployed;
  const exists = ({ name }: { readonly name: string }): boolean =>
    listedNodes.includes(name) || nodes.some((node) => node.name === name);
  const { api, core } = topologyOf(settings);
  const endpoint = api.find(({ name }) => name === settings.cluster.apiThrough) ?? api[0];
  if (endpoint === undefined || exists(endpoint) || !isRunning(deployed)) return [];
  const running = api.find(exists);
  if (running !== undefined) {
    const path = "cluster.apiThrough";
    const found = `expected a control plane that runs, got the new ${endpoint.name} as the API endpoint`;
    return [refusedChange(path, { path, found, ...settingFix(path, running.name) })];
  }
  const found = `expected a running control plane on the core site, got only new ones on site ${core}`;
  const names = nodes.filter(({ role }) => role === "controlplane").map(({ name }) => name);
  const fix = editFix(`restore ${names.join(", ")} as the majority of the control planes`);
  return [refusedChange("cluster.core", { path: "nodes", found, ...fix })];
}

/** The pods of Vault and Galera copy their data from a majority that stays. */
function lostQuorum(settings: Settings, deployed: DeployedStack): readonly RefusedChange[] {
  const { fixedSettings } = deployed;
  const hasRaft =
    has(deployed, fixedResources.vaultServers) && fixedSettings["vault.storage.backend"] === "raft";
  const members = fixedSettings["nodes.quorumMember"];
  if (members === undefined || !(hasRaft || has(deployed, fixedResources.galera))) return [];
  const before = String(members).split(", ");
  const after = topologyOf(settings).quorum.map(({ name }) => name);
  const kept = before.filter((name) => after.includes(name));
  if (kept.length >= majorityOf(before)) return [];
  const fix =
    before.length === 1
      ? `restore ${before.join()} as one of these nodes: it needs 'quorumMember: true', and must run workloads`
      : `restore two of ${before.join(", ")} as such nodes, with 'quorumMember: true', and a third one`;
  return [
    refusedChange("nodes[].quorumMember", {
      path: "nodes",
      found: `the data of Vault is on ${before.join(", ")}, got ${after.join(", ")} as its ${after.length === 1 ? "node" : "nodes"}`,
      ...editFix(fix),
    }),
  ];
}

/**
 * The deployed default site of applications, if the stack file has another one. It is unknown
 * after a refresh has removed a lost node.
 */
function formerBulkSite(settings: Settings, deployed: DeployedStack): Site | undefined {
  const listed = listedDeployedNodes({ ...deployed, addedNodes: [] });
  if (!isRunning(deployed) || listed.length < (deployed.listedNodes?.length ?? 1)) return undefined;
  const { bulkSite } = topologyOfDeployed(
    listed.map((node) => ({
      ...node,
      gpu: node.site === "home" && node.hasGpu ? {} : undefined,
      workloads: valueAt(patchValue(node, "cluster"), "allowSchedulingOnControlPlanes") !== false,
    })),
  );
  return bulkSite === topologyOf(settings).bulkSite ? undefined : bulkSite;
}

/** A feature with the key `site` must not follow the default away from its volumes. */
function movedFeatures(settings: Settings, deployed: DeployedStack): readonly Problem[] {
  const site = formerBulkSite(settings, deployed);
  if (site === undefined || !hasSite(settings, site)) return [];
  return (settings.features ?? [])
    .filter(
      ({ key, plan }) => plan.followsBulkSite && deployed.urns.map(featureKeyOf).includes(key),
    )
    .map(({ key }) => ({
      path: `${key}.site`,
      message: `expected a value, got none; the default changes from "${site}" to "${topologyOf(settings).bulkSite}", and volumes stay at their site`,
      ...settingFix(`${key}.site`, site),
    }));
}

/** Changes of the topology that one run cannot make. */
export function shapeProblems(settings: Settings, deployed: DeployedStack): readonly Problem[] {
  // The refused key of a node is the cause, and has the better fix.
  if (nodeChanges(settings, deployed.nodes ?? []).length > 0) return [];
  const change = unsupportedChange(settings, deployed);
  if (change !== undefined) return [change];
  return [newApiEndpoint, lostQuorum, movedFeatures].flatMap((find) => find(settings, deployed));
}

/** Changes of fixed settings and of the topology. If both name a key, the topology is the cause. */
export function changeProblems(settings: Settings, deployed: DeployedStack): readonly Problem[] {
  const ofShape = shapeProblems(settings, deployed);
  const isOwn = ({ path }: Problem): boolean => !ofShape.some((problem) => problem.path === path);
  return [...fixedSettingProblems(settings, deployed).filter(isOwn), ...ofShape];
}

/** Whether the run gives a cluster at home its first VPS, which then takes the Gateway and the published ports. */
export const movesEntryToVps = (settings: Settings, deployed: DeployedStack): boolean =>
  deployedSites(deployed)?.entry === "home" && topologyOf(settings).entry.site === "vps";

/** The host names and ports of the stack file that the entry serves. */
export const servedAtEntry = (settings: Settings): readonly string[] => [
  ...gatewayNames(settings),
  ...publicPortsOf(settings.apps).map((port) => `port ${portText(port)}`),
];

/** Changes of the topology that affect clients, or new volumes. */
export function shapeWarnings(settings: Settings, deployed: DeployedStack): readonly string[] {
  const { entry, bulkSite } = topologyOf(settings);
  const warnings: string[] = [];
  if (movesEntryToVps(settings, deployed)) {
    const names = entry.nodes.map(({ name }) => name).join(", ");
    const served = servedAtEntry(settings).join(", ") || "no host name of the stack file";
    warnings.push(
      `hybrid:nodes: the Gateway moves to ${names}. It stops serving at home, and the internet then reaches ${served} (docs/runbooks/nodes.md#add-a-vps).`,
    );
    if (settings.dns.target !== undefined) {
      warnings.push(
        `hybrid:dns.target: the records still point to ${formatValue(settings.dns.target)}. Fix: remove it, unless it leads to ${names}`,
      );
    }
    if (settings.gateway.proxy !== undefined) {
      warnings.push(
        `hybrid:gateway.proxy: clients in the internet can forge their address in X-Forwarded-For. Fix: remove it, unless your proxy is in front of ${names}`,
      );
    }
  }
  if (formerBulkSite(settings, deployed) !== undefined) {
    warnings.push(
      `hybrid:nodes: the default StorageClass and the default site of ready-made applications move to site ${bulkSite}. Existing volumes stay where they are.`,
    );
  }
  return warnings;
}
