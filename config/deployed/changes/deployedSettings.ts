import { claimedGib } from "../../model/cost/quantity";
import {
  isList,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAtPath } from "../../../base/values";
import { tagOf } from "../../../base/versions";
import { deployedOutputs } from "../state/clusterResources";
import { clusterNameOf, type DeployedNode, deployedNodes, patchValue } from "../state/nodes";
import { type DeployedStack, type FixedSettings, fixedResources } from "./fixedSettings";
import type { TopologyNode } from "../../model/nodes/topology";
import { unsealKeyAnnotation } from "./unsealKey";

type Readings = Readonly<Record<string, string | number | undefined>>;
type Find = (urn: RegExp) => JsonObject;

const withValues = (readings: Readings): FixedSettings =>
  Object.fromEntries(
    Object.entries(readings).flatMap(([key, value]) => (value ? [[key, value]] : [])),
  );

const firstOf = (list: Json | undefined): string | undefined =>
  isList(list) && typeof list[0] === "string" ? list[0] : undefined;

function ofCluster(urns: readonly string[], [node]: readonly DeployedNode[]): Readings {
  const network = node && patchValue(node, "cluster", "network");
  const clusters = urns.flatMap((urn) => urn.split(`${resourceType.hybridCluster}::`)[1] ?? []);
  return {
    // The owner's code can give the component another name.
    "cluster.name": (node && clusterNameOf(node)) ?? clusters[0],
    "network.podCidr": firstOf(valueAt(network, "podSubnets")),
    "network.serviceCidr": firstOf(valueAt(network, "serviceSubnets")),
  };
}

function ofStorage(find: Find): Readings {
  const classes = objectsAt(find(fixedResources.proxmoxCsi), "values", "storageClass");
  return Object.fromEntries(
    classes.map((storageClass) => {
      const name = /^proxmox-(.+)/.exec(textAt(storageClass, "name"))?.[1];
      const key = name === undefined ? "volumeDatastore" : `moreVolumeDatastores.${name}`;
      return [`sites.home.proxmox.${key}`, textAt(storageClass, "storage")];
    }),
  );
}

function homeClassOf(find: Find): string | undefined {
  const own = objectAt(find(fixedResources.machineVolumes), "values", "storageClass");
  if (own["defaultClass"] === true) return textAt(own, "name");
  const [proxmox] = objectsAt(find(fixedResources.proxmoxCsi), "values", "storageClass");
  const isDefault = Object.values(objectAt(proxmox, "annotations")).includes("true");
  return isDefault ? textAt(proxmox, "name") : undefined;
}

function ofVault(release: JsonObject, configuration: string, urns: readonly string[]): Readings {
  const backend = /^storage "(\w+)"/m.exec(configuration)?.[1];
  const size = valueAt(release, "values", "server", "dataStorage", "size");
  return {
    "vault.flavor": textAt(release, "name"),
    "vault.storage.backend": backend,
    "vault.storage.sizeGiB": backend === "raft" ? claimedGib(size) : undefined,
    "vault.storage.table": /^ +table = "(.*)"$/m.exec(configuration)?.[1],
    "vault.unseal.by": backend && (/^seal "(\w+)"/m.exec(configuration)?.[1] ?? "shamir"),
    "vault.unseal.keyNumber": urns.filter((urn) => fixedResources.unsealKey.test(urn)).length,
  };
}

/** After a failed rollout, the configuration is ahead of the data. */
function usedUnsealKeyOf(find: Find, configuration: string): number {
  const rollout = find(/:Vault\$.*:ConfigMap::.*-rollout$/);
  const configured = Number(/current_key_id = "key-(\d+)"/.exec(configuration)?.[1] ?? 0);
  // Without a record, the last rotation may have restarted no pod.
  const assumed = configured > 1 ? configured - 1 : configured;
  return Number(textAt(rollout, "metadata", "annotations", unsealKeyAnnotation) || assumed);
}

function ofServices(find: Find): Readings {
  const database = objectAt(find(fixedResources.galera), "spec");
  const externalDns = find(/:GaleraDns\$.*:Release::.*-external-dns$/);
  const models = objectAt(find(fixedResources.models), "spec", "resources", "requests");
  return {
    "dns.databaseGiB": claimedGib(valueAt(database, "storage", "size")),
    "dns.versions.mariaDb": tagOf(textAt(database, "image")),
    "dns.externalDns.ownerId": textAt(externalDns, "values", "txtOwnerId"),
    "inference.volumeGiB": claimedGib(models["storage"]),
  };
}

/** The nodes in the affinity of the Vault pods. */
function quorumMembersOf(release: JsonObject): string | undefined {
  const affinity = objectAt(release, "values", "server", "affinity", "nodeAffinity");
  const [term] = objectsAt(
    affinity["requiredDuringSchedulingIgnoredDuringExecution"],
    "nodeSelectorTerms",
  );
  const names = objectsAt(term, "matchExpressions")[0]?.["values"];
  return isList(names) ? names.map(String).join(", ") : undefined;
}

/** The nodes that the program has created from an entry of `hybrid:nodes`. */
const stackFileNodes = (resources: JsonObject): readonly string[] =>
  Object.values(resources)
    .filter((resource) => textAt(resource, "type") === resourceType.talosNode)
    .filter((resource) => valueAt(resource, "outputs", "isInStackFile") === true)
    .map((resource) => textAt(resource, "outputs", "hostname"));

/** The values of charts from which the resources give a setting. */
const chartValues: Readonly<Record<string, readonly PropertyKey[]>> = {
  "vault.storage.sizeGiB": ["server", "dataStorage", "size"],
  "dns.externalDns.ownerId": ["txtOwnerId"],
  "sites.home.proxmox.volumeDatastore": ["storageClass", 0],
};

/**
 * What a state says about the settings of its last update. The resources supply what the output
 * `fixedSettings` lacks. They do not replace it, because `helmValues` can override the values of a release.
 *
 * @param resources type and outputs of each resource, by URN
 * @param helmValues what they override is no setting
 */
export function deployedStackOf(
  resources: JsonObject,
  helmValues: object = {},
): Required<DeployedStack> {
  const urns = Object.keys(resources);
  const find: Find = (pattern) =>
    objectAt(resources, urns.find((urn) => pattern.test(urn)) ?? "", "outputs");
  const nodes = deployedNodes(resources);
  const vault = find(fixedResources.vaultServers);
  const ha = objectAt(vault, "values", "server", "ha");
  const vaultConfiguration = textAt(ha, "raft", "config") || textAt(ha, "config");
  const outputs = deployedOutputs(resources);
  const overridden = Object.entries(chartValues).filter(([, path]) =>
    Object.values(helmValues).some((values) => valueAtPath(values, path) !== undefined),
  );
  const fixedSettings: Record<string, string | number> = {
    ...withValues({
      ...ofCluster(urns, nodes),
      ...ofStorage(find),
      ...ofVault(vault, vaultConfiguration, urns),
      ...ofServices(find),
      "nodes.quorumMember": quorumMembersOf(vault),
      ...Object.fromEntries(overridden.map(([key]) => [key, undefined])),
    }),
    ...(objectAt(outputs, "fixedSettings") as FixedSettings),
  };
  // A run with `--target` writes the whole output, but changes only some servers.
  for (const server of nodes.filter((node) => node.site === "vps")) {
    for (const key of ["location", "serverType"] as const) {
      fixedSettings[`nodes.${server.name}.${key}`] = server[key];
    }
  }
  // After a failed growth from one Vault pod to three, the output can be ahead of the release, or behind it.
  const [released, stated] = [quorumMembersOf(vault), String(fixedSettings["nodes.quorumMember"])];
  if (
    released &&
    (released.split(", ").includes(stated) || stated.split(", ").includes(released))
  ) {
    fixedSettings["nodes.quorumMember"] = released;
  }
  // An owner's program can have another output of this name.
  const listed = objectsAt(outputs, "nodes").filter(({ site, role }) => site && role);
  const listedNodes = listed.map((node) => textAt(node, "name"));
  const listedRoles = listed.map(({ name, site, role }) => ({ name, site, role }) as TopologyNode);
  const addedNodes = stackFileNodes(resources).filter((name) => !listedNodes.includes(name));
  return {
    fixedSettings,
    urns,
    nodes,
    listedNodes,
    listedRoles,
    addedNodes,
    homeClass: homeClassOf(find),
    vaultConfiguration,
    usedUnsealKey: usedUnsealKeyOf(find, vaultConfiguration),
  };
}
