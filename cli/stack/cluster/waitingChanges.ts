import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import type { BootState } from "../../../components/talosNode/gate/bootState";
import { changeNames } from "../../../config/model/nodes/bootSettings";
import { flagObstacle } from "../../../config/model/nodes/etcdFlags";
import { isVm } from "../../../config/model/nodes/topology";
import type { NodeSettings } from "../../../config/sections/settings";
import type { StackContext } from "../context";
import type { DeployedNode } from "./fromState";

/** What the next boot of a node changes. */
export interface WaitingChanges {
  /** The settings of its machine config that are not in effect. */
  readonly ofConfig: readonly string[];
  /** The sizes of the stack file that its VM lacks. A reboot inside the VM does not apply them. */
  readonly ofVm: readonly string[];
  /** The settings of its machine config with which that boot fails. */
  readonly faults: readonly string[];
  /** Why the node has not told. The lists are then empty. */
  readonly unknown?: string;
}

export const bootFaultFix = (deployCommand: string): string =>
  `remove that from hybrid:talosPatches, and run '${deployCommand}' before the node reboots`;

function lackingSizes(node: NodeSettings, { memoryMiB, cores }: BootState): readonly string[] {
  if (!isVm(node)) return [];
  return [
    ...([0, node.memoryMiB].includes(memoryMiB) ? [] : [changeNames.memory(node.memoryMiB)]),
    ...([0, node.cores].includes(cores) ? [] : [changeNames.cores(node.cores)]),
  ];
}

interface Request {
  readonly node: DeployedNode;
  /** The Talos of its next boot. */
  readonly talosVersion: string;
  /** A control plane that is tried first, and forwards the requests. */
  readonly endpoint?: string | undefined;
}

/** Asks the Talos API of a node. It never fails. */
export async function waitingChangesOf(
  { readBootState }: Pick<StackContext, "readBootState">,
  credentials: ClientCredentials,
  { node, talosVersion, endpoint = node.address }: Request,
): Promise<WaitingChanges> {
  let state = await readBootState({ endpoint, node: node.address }, credentials);
  if ("cause" in state && endpoint !== node.address)
    state = await readBootState(node.address, credentials);
  if ("cause" in state) return { ofConfig: [], ofVm: [], faults: [], unknown: state.cause };
  const flags = node.role === "controlplane" ? state.etcdFlags : [];
  return {
    ofConfig: state.waiting,
    ofVm: lackingSizes(node, state),
    faults: [
      ...state.failingFiles.map(changeNames.file),
      ...flags.filter((flag) => flagObstacle(flag, talosVersion)).map(changeNames.etcdFlag),
    ],
  };
}
