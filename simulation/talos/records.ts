import type { Machine } from "../machine";
import type { SimulatedNode } from "../simulatedNode";
import type { Collection, Store } from "../store";
import type { ClusterKeys, NodeConfiguration } from "./configuration";
import type { Disk } from "../../config/model/storage/partitions";

/** The Talos that a machine runs, and its boot entries. */
export interface Boot {
  /** New at each boot. */
  readonly id: string;
  readonly version: string;
  /** Empty for an image that is not from the Image Factory. */
  readonly schematic?: string | undefined;
  /** The version that the next boot starts for the first time. */
  readonly installed?: string;
  readonly installedSchematic?: string | undefined;
  /** The version of the other boot entry. */
  readonly fallback?: string;
  readonly fallbackSchematic?: string | undefined;
  readonly rejectsEtcdData?: boolean;
}

/** A new machine runs the version and the schematic of its first configuration. */
export const bootOf = (
  { id }: Machine,
  { boot, running }: Pick<InstalledMachine, "boot" | "running">,
): Boot => boot ?? { id, version: running.installerVersion, schematic: running.installerSchematic };

export type Service = "apid" | "kubelet" | "etcd" | "extensions";

/** A configured machine. Machines without a record are in maintenance mode. */
export interface InstalledMachine {
  readonly running: NodeConfiguration;
  readonly boot?: Boot;
  /** Whether it was up at the last update of the records. */
  readonly isUp: boolean;
  /** The services that have not started since its boot. With any, its stage is `booting`. */
  readonly waitsFor?: readonly Service[];
  /** What its boot has failed at. After `files`, it starts neither etcd nor the kubelet. */
  readonly failure?: "files" | "etcd" | undefined;
  /** Whether a reset has deleted its etcd data, and kept its machine config. */
  readonly wasReset?: true;
  /** The etcd member on its disk; undefined if the data directory is empty. */
  readonly etcd?: { readonly clusterId: string; readonly memberId: string };
}

export interface EtcdMember {
  /** 64 bits in hexadecimal. */
  readonly id: string;
  readonly machineId: string;
  readonly name: string;
  /** Address in its client and peer URLs. */
  readonly address: string;
  readonly isAlive: boolean;
}

/** A bootstrapped cluster. */
export interface Cluster {
  readonly bootstrapId: string;
  readonly keys: ClusterKeys;
  readonly podCidr: string;
  readonly serviceCidr: string;
  readonly serviceAccountIssuer?: string | undefined;
  readonly members: readonly EtcdMember[];
  /** Ids of the largest connected group of members. */
  readonly group: readonly string[];
  /** Number of members in the group beyond the majority; negative without a quorum. */
  readonly margin: number;
  /** The smallest margin so far. */
  readonly leastMargin: number;
}

/** A Kubernetes node. It remains when its machine is deleted. */
export interface RegisteredNode {
  readonly clusterId: string;
  readonly machineId: string;
  readonly node: SimulatedNode;
}

export interface EtcdEvent {
  readonly kind:
    | "bootstrapped"
    | "joined"
    | "left"
    | "removed"
    | "died"
    | "returned"
    | "quorumLost"
    | "quorumRegained";
  readonly member?: string;
  /** Number after the event. */
  readonly memberCount: number;
  readonly margin: number;
}

export interface Configurations {
  readonly running: string;
  /** The others since its boot. The first is the one that it has booted with. */
  readonly earlier?: readonly string[];
}

/** Records of the Talos machines, their clusters and nodes. */
export interface Records {
  readonly machines: Collection<InstalledMachine>;
  /** The complete configurations. They contain keys. */
  readonly configurations: Collection<Configurations>;
  /** The system disks. They outlast a reset. */
  readonly disks: Collection<Disk>;
  /** For each machine, the vendor's ID of the disk that it has mounted for each PersistentVolume. */
  readonly mounts: Collection<Readonly<Record<string, string>>>;
  readonly clusters: Collection<Cluster>;
  /** By `<cluster id>/<node name>`. */
  readonly nodes: Collection<RegisteredNode>;
  readonly events: Collection<EtcdEvent>;
}

export const recordsOf = (store: Store): Records => ({
  machines: store.collection("talos machine"),
  configurations: store.collection("talos configuration"),
  disks: store.collection("talos disk"),
  mounts: store.collection("talos mounts"),
  clusters: store.collection("talos cluster"),
  nodes: store.collection("talos node"),
  events: store.collection("etcd event"),
});

/** The events of all clusters, the oldest first. */
export const etcdEvents = (store: Store): readonly EtcdEvent[] =>
  recordsOf(store)
    .events.entries()
    .map(([, event]) => event);

/** The smallest margin of a cluster so far; negative if it has lost its quorum. */
export const leastQuorumMargin = (store: Store, clusterId: string): number | undefined =>
  recordsOf(store).clusters.get(clusterId)?.leastMargin;
