import type { ControlPlaneSecrets } from "./talos/secrets";
import type { DesiredMachineApi } from "./machineApi/machineApis";
import type { KeyPair } from "./talos/secrets";
import type { SimulatedNode } from "./simulatedNode";

export interface DesiredCluster {
  readonly machineSecrets: ControlPlaneSecrets;
  /** Signs the certificates of the Talos API; default: no Talos API. */
  readonly talosAuthority?: KeyPair;
  readonly serviceCidr: string;
  readonly podCidr: string;
  /** Without a quorum, etcd and the API stop. */
  readonly etcdHasQuorum: boolean;
  /** `iss` of service account tokens; default: that of the API server. */
  readonly serviceAccountIssuer?: string;
  /** The entries of the admission configuration; default: those of Talos. A change restarts the control plane. */
  readonly admissionPlugins?: readonly object[] | undefined;
  /** New for each bootstrap. Each bootstrap starts with an empty etcd. */
  readonly bootstrapId: string;
}

/** The desired state of the supervisor's processes. */
export interface DesiredLab {
  /** Undefined before the bootstrap. */
  readonly cluster?: DesiredCluster;
  /** Addresses of the control planes with a reachable API server. */
  readonly apiAddresses: readonly string[];
  /** Machines with a reachable Talos API. */
  readonly machineApis?: readonly DesiredMachineApi[];
  readonly nodes: readonly SimulatedNode[];
}

export const emptyLab: DesiredLab = { apiAddresses: [], nodes: [] };

/**
 * Reads the desired state; called after each change.
 * @throws Error with SQLITE_BUSY while another process locks the store
 */
export type ReadDesired = () => DesiredLab;
