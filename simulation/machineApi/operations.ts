import type { Specs } from "../own/hardware";
import type { BootedSystem } from "../talos/bootedSystem";
import type { ResetOptions } from "../talos/machineApi";
import type { Boot } from "../talos/records";

/** The client and the target of a request. */
export interface Caller {
  /** Address that the client connected to. */
  readonly endpoint: string;
  /** Address of the target machine. */
  readonly node: string;
  readonly certificatePem: string;
}

/** The spec of a KubeSpanPeerStatus, with the addresses of its KubeSpanPeerSpec. */
export interface PeerStatus {
  /** The name of the peer's node. */
  readonly label: string;
  readonly state: "unknown" | "up" | "down";
  readonly allowedIPs: readonly string[];
}

/** Operations on simulated machines. @throws VendorError with the gRPC status */
export interface MachineOperations {
  readonly reset: (caller: Caller, options: ResetOptions) => void;
  /** @param memberId 64 bits in hexadecimal */
  readonly removeMember: (caller: Caller, memberId: string) => void;
  readonly boot: (caller: Caller) => Boot;
  readonly stage: (caller: Caller) => string;
  /** Undefined in maintenance mode. */
  readonly system: (caller: Caller) => BootedSystem | undefined;
  readonly hasEtcdData: (caller: Caller) => boolean;
  /** The names of PersistentVolumes. */
  readonly mountedVolumes: (caller: Caller) => readonly string[];
  readonly peers: (caller: Caller) => readonly PeerStatus[];
  readonly pull: (caller: Caller, image: string) => void;
  readonly install: (caller: Caller, image: string) => void;
  readonly upgrade: (caller: Caller, image: string) => void;
  readonly reboot: (caller: Caller) => void;
  readonly rollback: (caller: Caller) => void;
  /** The resources of a type about an existing machine; undefined for any other type or machine. */
  readonly hardware: (caller: Caller, type: string) => Specs | undefined;
  /** The directories at a mount point below `/var/mnt`; undefined if nothing is mounted. */
  readonly volumeDirectories: (caller: Caller, root: string) => readonly string[] | undefined;
  readonly wipe: (caller: Caller, devices: readonly string[]) => void;
  /** Needs a real etcd. */
  readonly etcdSnapshot: () => Promise<Buffer>;
}
