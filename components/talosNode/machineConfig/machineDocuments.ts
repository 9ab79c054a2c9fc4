import { ownValue } from "../../../base/values";
import { patchesFor } from "../../../config/model/nodes/patches";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import type { MtuChain } from "../../../config/model/network/mtuChain";
import { nodeMirrors } from "../../../config/model/nodes/mirrors";
import { type ClusterPatch, clusterPatch } from "./cluster";
import {
  interfaceDocuments,
  type LinkAliasConfig,
  linkAliases,
  type LinkConfig,
  type ResolverConfig,
} from "./interfaces";
import { type MachinePatch, machinePatch } from "./machine";
import {
  type HostnameConfig,
  hostnameConfig,
  type KubeSpanConfig,
  kubeSpanConfig,
} from "./network";
import { type OomConfig, oomDocuments } from "./outOfMemory";
import { type RegistryMirrorConfig, registryMirrors } from "./registries";
import { shareDisks } from "./shareDisks";
import { staticHosts } from "./staticHosts";
import { type TimeSyncConfig, timeDocuments, timeServers } from "./time";
import { trustedRoots, type TrustedRootsConfig } from "./trustedRoots";
import {
  type EncryptedVolume,
  type MachineVolumeConfig,
  type UserVolumeConfig,
  type VolumeConfig,
  volumeDocuments,
} from "./volumes";
import { lanRules } from "./lanRules";

export type TalosDocument =
  | MachinePatch
  | ClusterPatch
  | HostnameConfig
  | KubeSpanConfig
  | LinkAliasConfig
  | LinkConfig
  | ResolverConfig
  | TimeSyncConfig
  | VolumeConfig
  | UserVolumeConfig
  | MachineVolumeConfig
  | EncryptedVolume
  | OomConfig
  | RegistryMirrorConfig
  | TrustedRootsConfig;

/** The patches of the generated machine configuration for one node. They contain no secrets. */
export function machineDocuments(
  settings: Settings,
  node: NodeSettings,
  mtu: MtuChain,
): readonly TalosDocument[] {
  return [
    machinePatch(settings, node),
    clusterPatch(settings, node),
    hostnameConfig(node.name),
    kubeSpanConfig(settings, mtu),
    ...linkAliases(node),
    ...interfaceDocuments(node, settings.sites),
    ...timeDocuments(settings, node),
    ...volumeDocuments(node),
    ...registryMirrors(nodeMirrors(settings)),
    ...trustedRoots(settings),
    ...oomDocuments(node),
  ];
}

/**
 * All patches of a node, in the order in which Talos merges them: ours, those of the features, and `talosPatches` of the
 * stack file. Within the last two, those for all nodes come first, then those for the role, then those for the node.
 */
export const nodeDocuments = (
  settings: Settings,
  node: NodeSettings,
  mtu: MtuChain,
): readonly object[] => [
  ...machineDocuments(settings, node, mtu),
  ...timeServers(settings, node),
  ...lanRules(settings, node),
  ...staticHosts(settings, node),
  ...shareDisks(settings, node),
  ...(settings.features ?? []).flatMap(({ plan: { talosPatches = {}, nodePatches = {} } }) => [
    ...(talosPatches.all ?? []),
    ...(talosPatches[node.role] ?? []),
    ...[ownValue(nodePatches, node.name) ?? []].flat(),
  ]),
  ...patchesFor(node, settings.talosPatches),
];

export interface AddressDocument {
  readonly machine: {
    readonly kubelet: { readonly nodeIP: { readonly validSubnets: readonly [string] } };
  };
  readonly cluster?: { readonly etcd: { readonly advertisedSubnets: readonly [string] } };
}

/**
 * Sets the address of kubelet and etcd. By default they use the first routed address, which may be
 * KubeSpan's.
 */
export function addressDocument({ role }: NodeSettings, address: string): AddressDocument {
  const subnet = `${address}/32`;
  return {
    machine: { kubelet: { nodeIP: { validSubnets: [subnet] } } },
    ...(role === "controlplane" && { cluster: { etcd: { advertisedSubnets: [subnet] } } }),
  };
}
