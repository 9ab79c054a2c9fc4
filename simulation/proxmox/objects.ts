import type { Json } from "../../base/json";

export interface VmConfig {
  readonly name: string;
  readonly cores: number;
  readonly memoryMiB: number;
  readonly tags: readonly string[];
  /** Static IPv4 addresses. */
  readonly addresses: readonly string[];
  readonly nics: readonly { readonly bridge: string; readonly vlanId: number | null }[];
  /** Names of the PCI mappings of passed-through devices. */
  readonly mappings: readonly string[];
  readonly isProtected: boolean;
  /** Further settings, by their name in the provider. They do not affect the simulation. */
  readonly stored: Readonly<Record<string, Json>>;
  /** All settings by their name in Proxmox, for a VM that was created through the HTTP API. */
  readonly options?: Readonly<Record<string, string>>;
}

export interface Vm {
  readonly vmId: number;
  readonly node: string;
  /** The host on which it was created, if it has been migrated. */
  readonly firstNode?: string;
  /** Its network devices at its creation, which lead to the home network. */
  readonly firstNics?: VmConfig["nics"];
  /** Number of VMs that have had this id. */
  readonly generation: number;
  readonly macAddress: string;
  readonly status: "running" | "stopped";
  readonly config: VmConfig;
  /** Settings since its start; null while it is stopped. Changes apply at the next start. */
  readonly running:
    (Pick<VmConfig, "cores" | "memoryMiB"> & { readonly devices: readonly string[] }) | null;
}

/** A disk on a datastore, attached to a VM or not. */
export interface Volume {
  /** `local-zfs:vm-2101-disk-0` */
  readonly id: string;
  readonly node: string;
  readonly datastoreId: string;
  readonly sizeGiB: number;
  /** The VM id in its name. The volume is deleted with this VM. */
  readonly ownerVmId: number;
  readonly attachedTo: { readonly vmId: number; readonly slot: string } | null;
  /** Proxmox attaches a volume to any number of VMs. */
  readonly alsoAttachedTo?: readonly Volume["attachedTo"][];
  /** In the store, if a volume on another host has the same id. */
  readonly key?: string;
  /** Stands for its data, so that a test can tell a disk from its copy. */
  readonly marker?: string;
}

export interface StoredFile {
  /** `local:import/talos.qcow2` */
  readonly id: string;
  readonly node: string;
  readonly datastoreId: string;
  readonly contentType: string;
  readonly fileName: string;
  readonly url: string;
}

export interface PciMapping {
  readonly name: string;
  readonly maps: readonly PciMapEntry[];
}

export interface PciMapEntry {
  readonly node: string;
  /** `0000:01:00` */
  readonly path: string;
  readonly id: string;
  readonly subsystemId: string;
  readonly iommuGroup: number;
}

/** A VM that the HA manager keeps running. */
export interface HaResource {
  /** `vm:2101` */
  readonly id: string;
  readonly state: string;
  /** Whether the VM returns to the preferred host of its rule. */
  readonly failsBack: boolean;
  /** Those of `maxRestart` and `maxRelocate` that are set. No simulated start fails. */
  readonly attempts?: Readonly<Record<string, number>>;
}

/** A node affinity rule. */
export interface HaRule {
  readonly id: string;
  /** Ids of HA resources. */
  readonly resources: readonly string[];
  /** Priorities by host. */
  readonly nodes: Readonly<Record<string, number>>;
  /** Whether the VMs may run only on these hosts. */
  readonly isStrict: boolean;
}

export interface Role {
  readonly id: string;
  readonly privileges: readonly string[];
}

export interface User {
  /** `name@realm` */
  readonly id: string;
  readonly comment: string;
  readonly isEnabled: boolean;
  readonly further: Readonly<Record<string, Json>>;
}

export interface Token {
  /** `name@realm!token` */
  readonly id: string;
  readonly comment: string;
  readonly hasSeparatedPrivileges: boolean;
  readonly expiresUnixSeconds: number;
  /** SHA-256 of the secret. */
  readonly secretHash: string;
}

export interface AclEntry {
  readonly path: string;
  readonly holder: string;
  readonly holderKind: "user";
  readonly roleId: string;
  readonly propagates: boolean;
}
