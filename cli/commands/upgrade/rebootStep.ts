import { FixableError } from "../../../base/fixableError";
import { isVm } from "../../../config/model/nodes/topology";
import type { NodeContext } from "../../deploy/nodes/context";
import { prepareNodes, rebootNodes } from "../../deploy/nodes/preparation";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import type { UpgradeStep } from "../../deploy/nodes/upgradeSteps";
import type { DeployedNode } from "../../stack/cluster/fromState";
import type { ClusterResource } from "../../stack/vendors/proxmox";
import { faultText, guestOf, waitingOn } from "./reboots";
import { awaitBoot, endBoot, prepareReboot, returnToService } from "./talosStep";

/** The node's VM, if its next start gives it the size of the stack file. */
async function resizedVm(
  { proxmox }: NodeContext,
  node: DeployedNode,
): Promise<ClusterResource | undefined> {
  const guest = guestOf(await proxmox.resources(), node);
  if (guest === undefined || !isVm(node)) return undefined;
  const { cores, memoryMiB } = await proxmox.nextSize(guest);
  return cores === node.cores && memoryMiB === node.memoryMiB ? guest : undefined;
}

/**
 * The planned step as the deployment has left it to do; undefined if a reboot would change nothing.
 *
 * @throws Error if the node does not tell, or would not boot
 */
export async function dueReboot(
  context: NodeContext,
  node: DeployedNode,
  step: UpgradeStep,
): Promise<UpgradeStep | undefined> {
  const { ofConfig, ofVm, faults, unknown } = await waitingOn(context, node, step.to);
  if (unknown !== undefined)
    throw new Error(`${node.name} does not tell what waits for a reboot: ${unknown}`);
  if (faults.length > 0) throw new Error(faultText(context, node.name, faults));
  const restartsVm = ofVm.length > 0 && (await resizedVm(context, node)) !== undefined;
  const changes = [...ofConfig, ...(restartsVm ? ofVm : [])];
  return changes.length === 0 ? undefined : { ...step, waiting: { changes, restartsVm } };
}

async function restartVm(context: NodeContext, node: DeployedNode): Promise<void> {
  const guest = guestOf(await context.proxmox.resources(), node);
  if (guest === undefined)
    throw new FixableError(
      "Proxmox VE does not list its VM",
      `hybrid doctor --stack ${context.stack}`,
    );
  await prepareNodes(context, [node.name], "maintenance");
  await context.proxmox.restartVm(guest, context.settings.cluster.gate.timeoutSeconds);
}

/** Drains and reboots one node for its waiting changes. Continues an interrupted step at any point. */
export async function rebootNode(
  context: NodeContext,
  journal: Journal,
  node: DeployedNode,
  step: UpgradeStep,
): Promise<void> {
  let boot = await awaitBoot(context, node, step);
  if ((journal.progress?.bootId ?? boot.id) === boot.id) {
    await prepareReboot(context, node);
    await journal.update({ bootId: boot.id });
    context.progress.say(`  ${node.name} reboots …`);
    boot = await endBoot(context, node, step, boot, () =>
      step.waiting?.restartsVm
        ? restartVm(context, node)
        : rebootNodes(context, [node], "maintenance"),
    );
  }
  await returnToService(context, node, (object) => object.status?.nodeInfo?.bootID === boot.id);
}

/** What to do about a node that has not come back. */
export const rebootAdvice = (
  { stack }: NodeContext,
  node: DeployedNode,
  { waiting }: UpgradeStep,
): readonly string[] => [
  ...(waiting?.restartsVm && isVm(node)
    ? [
        `If its VM is off, the task list of Proxmox has the cause. Start it there: qm start ${node.vmId}`,
      ]
    : []),
  `If ${node.name} does not boot with its machine config, abandon the upgrade, undo the edit, and run 'hybrid up --stack ${stack}'.`,
  "See docs/operate/operations.md#a-node-does-not-come-back",
];
