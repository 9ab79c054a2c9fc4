import { featureKeyOf } from "../features/deployedFeatures";
import { editFix, settingFix } from "../fix";
import { valueAt } from "../json";
import type { Problem } from "../problem";
import type { Settings, Site } from "../schema";
import { type DeployedNode, patchValue } from "./deployedNodes";
import { type DeployedStack, fixedResources } from "./fixedSettings";
import { nodeChanges } from "./nodeChanges";
import { type RefusedChange, refusedChange } from "./refusedChange";
import { hasSite, majorityOf, type Topology, type TopologyNode, topologyOf } from "./topology";

/* Changes of the topology of a running cluster. */

const has = ({ urns }: DeployedStack, resource: RegExp): boolean =>
  urns.some((urn) => resource.test(urn));

/** Whether the cluster has its network, and with it all nodes of its first stack file. */
const isRunning = (deployed: DeployedStack): boolean =>
  has(deployed, /:ClusterNetwork\$.*:Release::/);

/** The nodes of the stack file of the last update. The owner's code can create further ones. */
export const listedDeployedNodes = ({
  nodes = [],
  listedNodes = [],
}: DeployedStack): readonly DeployedNode[] =>
  nodes.filter(({ name }) => listedNodes.length === 0 || listedNodes.includes(name));

/** The deployed topology; undefined during the first deployment, and after a refresh has removed a lost node. */
function deployedTopology(deployed: DeployedStack): Topology<TopologyNode> | undefined {
  const listed = listedDeployedNodes(deployed);
  if (!isRunning(deployed) || listed.length < (deployed.listedNodes?.length ?? 1)) return undefined;
  const controlPlanes = listed.filter(({ role }) => role === "controlplane");
  const onVps = controlPlanes.filter(({ site }) => site === "vps");
  const nodes = listed.map((node) => ({
    ...node,
    gpu: node.site === "home" && node.hasGpu ? {} : undefined,
    workloads: valueAt(patchValue(node, "cluster"), "allowSchedulingOnControlPlanes") !== false,
  }));
  const core = onVps.length >= majorityOf(controlPlanes) ? "vps" : "home";
  return topologyOf({ nodes, cluster: { core } });
}

/** Changes of the shape that have no tested procedure. */
function unsupportedChange(settings: Settings, deployed: DeployedStack): string | undefined {
  const [before, after] = [deployedTopology(deployed), topologyOf(settings)];
  if (before === undefined) return undefined;
  if (before.core !== after.core) return `move its core to site ${after.core}`;
  if (before.entry.site !== after.entry.site) return "gain its first VPS, or lose its last one";
  const isGrowing = before.api.length === 1 && after.api.length > 1;
  return isGrowing && after.core === "home" ? "grow from one control plane at home" : undefined;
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

/** The deployed default site of applications, if the stack file has another one. */
function formerBulkSite(settings: Settings, deployed: DeployedStack): Site | undefined {
  const site = deployedTopology(deployed)?.bulkSite;
  return site === topologyOf(settings).bulkSite ? undefined : site;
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
  if (change !== undefined) {
    const message = `a running cluster cannot ${change}.\n    to change it: create another cluster, and move the data there (docs/runbooks/leave.md#export)`;
    return [{ path: "nodes", message, ...editFix("restore the sites and the control planes") }];
  }
  return [newApiEndpoint, lostQuorum, movedFeatures].flatMap((find) => find(settings, deployed));
}

/** Changes of the topology that affect new volumes. */
export function shapeWarnings(settings: Settings, deployed: DeployedStack): readonly string[] {
  if (formerBulkSite(settings, deployed) === undefined) return [];
  return [
    `hybrid:nodes: the default StorageClass and the default site of ready-made applications move to site ${topologyOf(settings).bulkSite}. Existing volumes stay where they are.`,
  ];
}
