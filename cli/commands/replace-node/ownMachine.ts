import {
  afterReset,
  planInstallation,
  refusalText,
} from "../../../components/talosNode/machines/own/installation";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { shareName } from "../../../config/model/storage/machineShares";
import { machineSharesOf } from "../../../config/model/storage/shares";
import { type MachineKeys, machineKeysOf } from "../../../config/deployed/state/nodes";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import type { NodeContext } from "../../deploy/nodes/context";
import { waitForNodes } from "../../deploy/nodes/health";
import { deployedMachines, hasMac, Machines } from "../../stack/vendors/machines";

/** What the replacement does to the disks of an existing machine. */
export interface MachinePlan {
  readonly refusals: readonly string[];
  readonly keepsVolumes: boolean;
  readonly erased: readonly string[];
  /** The shares that are directories in its partition with the volumes. A further disk is never touched. */
  readonly directories?: readonly string[];
}

function bothOf({ settings, resources }: NodeContext, nodeName: string) {
  const node = allNodes(settings).find(({ name }) => name === nodeName);
  const old = deployedMachines(resources).find(({ name }) => name === nodeName);
  return isOwnMachine(node) && old !== undefined ? { node, old } : undefined;
}

const volumesDisk = ({ disk, dataDisk }: MachineKeys): string =>
  dataDisk === "none" ? disk : dataDisk;

/** Checks the machine that takes the node's place: the same one after its reset, or another. Undefined for a server or VM. */
export async function planMachine(
  context: NodeContext,
  nodeName: string,
): Promise<MachinePlan | undefined> {
  const { node, old } = bothOf(context, nodeName) ?? {};
  if (node === undefined || old === undefined) return undefined;
  const machines = new Machines(context, context.resources);
  const former = await machines.read(old.address || node.address);
  const isSame = hasMac(former, node.machine.mac) && hasMac(former, old.mac) && former.isNode;
  const answer = isSame ? afterReset(former) : await machines.read(node.address);
  if ("cause" in answer)
    return {
      refusals: [refusalText(node, { key: "address", ...answer })],
      keepsVolumes: true,
      erased: [],
    };
  const { refusals, keepsVolumes, erased } = planInstallation(
    isSame ? { ...node, address: old.address } : node,
    answer,
  );
  return {
    refusals: refusals.map((refusal) => refusalText(node, refusal)),
    keepsVolumes:
      refusals.length > 0 ||
      (keepsVolumes && volumesDisk(old) === volumesDisk(machineKeysOf(node.machine))),
    erased: erased.map(({ disk, contents }) => `erase ${contents} on the disk with ${disk}`),
    directories: machineSharesOf(context.settings)
      .filter((share) => share.node === nodeName && share.filesystem === undefined)
      .map((share) => `the share ${shareName(share)}`),
  };
}

/** Does nothing if the node no longer runs. */
export async function resetMachine(
  context: NodeContext,
  nodeName: string,
  isGraceful: boolean,
): Promise<void> {
  const old = bothOf(context, nodeName)?.old;
  if (old?.address) await new Machines(context, context.resources).reset(context, old, isGraceful);
}

export async function awaitMaintenance(context: NodeContext, nodeName: string): Promise<void> {
  const address = bothOf(context, nodeName)?.node.address ?? "";
  await waitForNodes(context, `the maintenance mode of ${nodeName}`, async () => {
    const answer = await new Machines(context, context.resources).read(address);
    if ("cause" in answer)
      return [`${answer.cause}. It gets its address by DHCP, and must not boot from a USB stick`];
    return answer.isNode ? ["it has not restarted yet"] : [];
  });
}
