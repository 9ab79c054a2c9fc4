import { proxmoxOf } from "../../sections/absentKeys";
import { changeRules, isAppliedByReplacement, type RefusedKey } from "../../sections/changeRules";
import { fixedFeatureProblems, fixedFeatureSettings } from "../state/features";
import { settingFix } from "../../problems/fix";
import { valueAt } from "../../../base/json";
import { locationOf } from "../../model/nodes/labels";
import { formatValue, type Problem } from "../../problems/problem";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../sections/settings";
import { minorDistance } from "../../../base/versions";
import { type DeployedNode, patchValue } from "../state/nodes";
import { homeChanges, homeClassChanges, nodeChanges } from "./nodeChanges";
import { type RefusedChange, refusedChange } from "./refusedChange";
import { type TopologyNode, topologyOf } from "../../model/nodes/topology";
import { skippedUnsealKey } from "./unsealKey";

type Value = string | number;

/** Settings that a running cluster cannot simply change, by their path. Nodes have their name in the path. */
export type FixedSettings = Readonly<Record<string, Value>>;

/** A stack as the last `pulumi up` or `pulumi refresh` left it. */
export interface DeployedStack {
  readonly fixedSettings: FixedSettings;
  readonly urns: readonly string[];
  readonly nodes?: readonly DeployedNode[];
  /** The names in the output `nodes`, which lists `hybrid:nodes`. The owner's code can create further nodes. */
  readonly listedNodes?: readonly string[];
  /** Their sites and roles, also of a lost node that a refresh has removed. */
  readonly listedRoles?: readonly TopologyNode[];
  /** The nodes of `hybrid:nodes` that the output lacks: a failed update may not have written it. */
  readonly addedNodes?: readonly string[];
  /** The default StorageClass, if it is one of the home site. */
  readonly homeClass?: string | undefined;
  /** The configuration file of the Vault servers. */
  readonly vaultConfiguration?: string;
  /** The number of the static key that encrypts Vault's data; 0 without one. */
  readonly usedUnsealKey?: number;
}

interface FixedSetting {
  /** The key of its rule. */
  readonly rule: RefusedKey;
  /** Its key in `FixedSettings`. */
  readonly key: string;
  /** Path in the stack file, where it is not the key. */
  readonly path?: string;
  readonly value: Value | undefined;
  /** The setting is fixed while the state has a resource with such a URN. */
  readonly resource: RegExp;
  /** Whether the cluster can change from the deployed value. Default: never. */
  readonly canFollow?: (deployed: Value) => boolean;
}

/** URNs of the resources that hold fixed settings. */
export const fixedResources = {
  nodeConfig: /:ConfigurationApply::/,
  proxmoxCsi: /:ClusterStorage\$.*:Release::.*-proxmox$/,
  machineVolumes: /:ClusterStorage\$.*:Release::.*-machine-volumes$/,
  vaultServers: /:Vault\$.*:Release::.*-members$/,
  unsealKey: /:PersistentAuth\$.*:RandomBytes::.*-unseal-key(-\d+)?$/,
  galera: /:GaleraDns\$.*:MariaDB::/,
  models: /:GpuInference\$.*:PersistentVolumeClaim::/,
} as const;
const { nodeConfig, proxmoxCsi, vaultServers, unsealKey, galera, models } = fixedResources;
const serverOf = (name: string): RegExp => new RegExp(`${resourceType.server}::${name}$`);

const fixed = (rule: RefusedKey, value: Value | undefined, resource: RegExp): FixedSetting => ({
  rule,
  key: rule,
  value,
  resource,
});

/** The settings of the output `fixedSettings` that have a refusal. */
function settingsTable(settings: Settings): readonly FixedSetting[] {
  const { cluster, network, sites, nodes, dns, vault, inference } = settings;
  const { storage } = vault;
  return [
    fixed("cluster.name", cluster.name, nodeConfig),
    fixed("network.podCidr", network.podCidr, nodeConfig),
    fixed("network.serviceCidr", network.serviceCidr, nodeConfig),
    fixed("sites.home.proxmox.volumeDatastore", proxmoxOf(settings)?.volumeDatastore, proxmoxCsi),
    fixed("vault.flavor", vault.flavor, vaultServers),
    fixed("vault.storage.backend", storage.backend, vaultServers),
    storage.backend === "raft"
      ? fixed("vault.storage.sizeGiB", storage.sizeGiB, vaultServers)
      : fixed("vault.storage.table", storage.table, vaultServers),
    fixed("dns.databaseGiB", dns.databaseGiB, galera),
    fixed("dns.externalDns.ownerId", dns.externalDns.ownerId, galera),
    {
      ...fixed("dns.versions.mariaDb", dns.versions.mariaDb, galera),
      canFollow: (deployed: Value) => minorDistance(String(deployed), dns.versions.mariaDb) >= 0,
    },
    {
      ...fixed("inference.volumeGiB", inference.volumeGiB, models),
      canFollow: (deployed: Value) => inference.volumeGiB > Number(deployed),
    },
    ...nodes.flatMap((node, index) => {
      if (node.site !== "vps") return [];
      const rule = node.location === undefined ? "sites.vps.location" : "nodes[].location";
      return {
        ...fixed(rule, locationOf(node, sites), serverOf(node.name)),
        key: `nodes.${node.name}.location`,
        path: `nodes[${index}].location`,
      };
    }),
  ].filter(({ key }) => isInstalled(key, settings));
}

/** The settings that only the resources of a state hold. */
const settingsOfResources = ({ sites, vault }: Settings): readonly FixedSetting[] => [
  ...Object.entries(proxmoxOf({ sites })?.moreVolumeDatastores ?? {}).map(([name, datastore]) => ({
    ...fixed("sites.home.proxmox.moreVolumeDatastores", datastore, proxmoxCsi),
    key: `sites.home.proxmox.moreVolumeDatastores.${name}`,
  })),
  {
    ...fixed("vault.unseal.keyNumber", vault.unseal.keyNumber, unsealKey),
    canFollow: (deployed: Value) => vault.unseal.keyNumber > Number(deployed),
  },
];

/** Whether the stack file has the service of a setting. The removal of a service resets its settings. */
const isInstalled = (key: string, { dns, inference, vault }: Settings): boolean =>
  !(key.startsWith("vault.") && vault.external !== undefined) &&
  !(key.startsWith("dns.") && dns.zones.length === 0) &&
  !(key.startsWith("inference.") && inference.hostname === undefined);

/** The value of the stack output `fixedSettings`. */
export function fixedSettingsOf(settings: Settings): FixedSettings {
  const { nodes, vault } = settings;
  const entries: readonly (readonly [string, Value | undefined])[] = [
    ...settingsTable(settings).map(({ key, value }) => [key, value] as const),
    ["vault.unseal.by", vault.external ? undefined : vault.unseal.by],
    ["vault.external.url", vault.external?.url],
    ["vault.external.mount", vault.external?.mount],
    [
      "nodes.quorumMember",
      topologyOf(settings)
        .quorum.map(({ name }) => name)
        .join(", "),
    ],
    ...nodes
      .filter((node) => node.site === "vps")
      .map(({ name, serverType }) => [`nodes.${name}.serverType`, serverType] as const),
    ...Object.entries(fixedFeatureSettings(settings.features)),
  ];
  return Object.fromEntries(
    entries.flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  );
}

function clusterChanges(
  settings: Settings,
  { fixedSettings, urns }: DeployedStack,
): readonly RefusedChange[] {
  return [...settingsTable(settings), ...settingsOfResources(settings)].flatMap(
    ({ rule, key, path = key, value, resource, canFollow }) => {
      const deployed = fixedSettings[key];
      if (deployed === undefined || value === undefined || deployed === value) return [];
      if (canFollow?.(deployed) === true || !urns.some((urn) => resource.test(urn))) return [];
      const found = `the running cluster has ${formatValue(deployed)}, got ${formatValue(value)}`;
      return [refusedChange(rule, { path, found, ...settingFix(path, deployed) })];
    },
  );
}

/** Changes that the deployed cluster cannot take. */
export function fixedSettingProblems(
  settings: Settings,
  deployed: DeployedStack,
): readonly Problem[] {
  const { nodes = [], fixedSettings, usedUnsealKey = 0 } = deployed;
  return [
    ...clusterChanges(settings, deployed),
    ...skippedUnsealKey(
      settings,
      usedUnsealKey,
      Number(fixedSettings["vault.unseal.keyNumber"] ?? 0),
    ),
    ...(proxmoxOf(settings) ? homeChanges(settings, nodes) : []),
    ...homeClassChanges(settings, deployed.homeClass),
    ...nodeChanges(settings, nodes),
    ...fixedFeatureProblems(settings, deployed),
  ];
}

/** Changes that a run cannot take which replaces one node, and changes nothing else. */
export function replacementProblems(
  settings: Settings,
  deployed: DeployedStack,
  nodeName: string,
): readonly Problem[] {
  const entry = `nodes[${settings.nodes.findIndex(({ name }) => name === nodeName)}].`;
  const reachesNode = ({ path }: Problem): boolean =>
    path.startsWith(entry) || /^(cluster|network)\./.test(path);
  return [
    ...clusterChanges(settings, deployed),
    ...nodeChanges(settings, deployed.nodes ?? []).filter(
      ({ key }) => !isAppliedByReplacement(key),
    ),
  ].filter(reachesNode);
}

/** The output `fixedSettings` after a run that replaces a node. The services keep their settings. */
export const fixedSettingsAfterReplacement = (
  settings: Settings,
  { fixedSettings }: DeployedStack,
): FixedSettings =>
  Object.fromEntries(
    Object.entries(fixedSettingsOf(settings)).map(([key, value]) => [
      key,
      /^nodes\..+\./.test(key) ? value : (fixedSettings[key] ?? value),
    ]),
  );

const noteOf = (key: string): string => changeRules[key]?.note ?? "";

/** Keys of the seal whose new value is not in the deployed configuration. */
function sealWarnings(
  { vault }: Settings,
  { vaultConfiguration }: DeployedStack,
): readonly string[] {
  if (!vaultConfiguration?.includes(`seal "${vault.unseal.by}"`)) return [];
  const note = noteOf("vault.unseal.by");
  return Object.entries(vault.unseal)
    .filter(([key]) => noteOf(`vault.unseal.${key}`) === note)
    .filter(
      ([, value]) => !["", "/"].some((end) => vaultConfiguration.includes(`"${value}${end}"`)),
    )
    .map(([key, value]) => `hybrid:vault.unseal.${key}: changes to ${formatValue(value)}. ${note}`);
}

/** A warning, not a refusal: the state does not show whether the owner has changed the nodes. */
function discoveryWarnings(
  { cluster }: Settings,
  { nodes = [] }: DeployedStack,
): readonly string[] {
  const path = ["registries", "service", "endpoint"];
  const isChanged = nodes.some(
    (node) =>
      valueAt(patchValue(node, "cluster", "discovery"), ...path) !== cluster.discoveryEndpoint,
  );
  const key = "cluster.discoveryEndpoint";
  return isChanged && nodes.length > 1 ? [`hybrid:${key}: changes. ${noteOf(key)}`] : [];
}

/** The cluster leaves an external OpenBao, or its mount there. */
function externalVaultWarnings(wanted: FixedSettings, deployed: FixedSettings): readonly string[] {
  const key = ["vault.external.url", "vault.external.mount"].find(
    (setting) => (deployed[setting] ?? wanted[setting]) !== wanted[setting],
  );
  if (key === undefined) return [];
  const next = wanted[key] === undefined ? "the cluster's own Vault" : formatValue(wanted[key]);
  return [`hybrid:${key}: changes from ${formatValue(deployed[key])} to ${next}. ${noteOf(key)}`];
}

/** Changes that need the steps of a runbook. */
export function fixedSettingWarnings(
  settings: Settings,
  deployed: DeployedStack,
): readonly string[] {
  const { fixedSettings, urns } = deployed;
  const wanted = fixedSettingsOf(settings);
  const wasExternal = fixedSettings["vault.external.url"] !== undefined;
  if (!wasExternal && !urns.some((urn) => vaultServers.test(urn))) return [];
  const hasOwnVault = !wasExternal && settings.vault.external === undefined;
  // A single Vault pod keeps its node, and the others join it.
  const isSingle = !String(fixedSettings["nodes.quorumMember"]).includes(",");
  const changed = [
    ...(hasOwnVault ? ["vault.unseal.by"] : []),
    ...(isSingle ? [] : ["nodes.quorumMember"]),
  ]
    .filter((key) => (fixedSettings[key] ?? wanted[key]) !== wanted[key])
    .map(
      (key) =>
        `hybrid:${key}: changes from ${formatValue(fixedSettings[key])} to ${formatValue(wanted[key])}. ${noteOf(key.replace("nodes.", "nodes[]."))}`,
    );
  return [
    ...changed,
    ...(hasOwnVault ? sealWarnings(settings, deployed) : []),
    ...externalVaultWarnings(wanted, fixedSettings),
    ...discoveryWarnings(settings, deployed),
  ];
}
