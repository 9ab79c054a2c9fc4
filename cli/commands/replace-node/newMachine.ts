import { messageOf } from "../../../base/messageOf";
import { hostOf, isVm } from "../../../config/model/nodes/topology";
import type { NodeContext } from "../../deploy/nodes/context";
import { machineOf } from "../../deploy/nodes/machine";
import { foreignLan, soldOut } from "../../deploy/nodes/newMachines";
import { findingText } from "../../health/checks/check";
import { proxmoxHosts } from "../../health/doctor/proxmoxHosts";
import type { ReplacementPlan } from "./plan";

/** Only the host of this VM counts: another one may be down. */
async function vmRefusals(
  context: NodeContext,
  { node, newAddress }: ReplacementPlan,
): Promise<readonly string[]> {
  if (!isVm(node)) return [];
  const host = hostOf(node, context.settings.sites);
  const subjects = [host, `${host} diskDatastore`, `${host} imageDatastore`];
  const ofHost = (await proxmoxHosts.run(context))
    .filter(({ subject, outcome }) => outcome === "problem" && subjects.includes(subject))
    .map(findingText);
  const guest = (await context.proxmox.resources()).find(
    ({ vmid }) => vmid === node.vmId && `${vmid}` !== machineOf(context, node)?.id,
  );
  return [
    ...ofHost,
    ...(guest
      ? [
          `vmId: the guest '${guest.name ?? ""}' has this ID, got ${node.vmId}. Fix: choose another one. If it belongs to this stack, run 'hybrid recover'`,
        ]
      : []),
    ...(await foreignLan(context, newAddress === node.address ? [] : [node.name])),
  ];
}

/** Why the new server or VM could not be created after the deletion of the old one. */
export async function creationRefusals(
  context: NodeContext,
  plan: ReplacementPlan,
): Promise<readonly string[]> {
  const { node, responds } = plan;
  try {
    return [...(await soldOut(context, [node.name])), ...(await vmRefusals(context, plan))];
  } catch (error) {
    context.interruption.throwIfAborted();
    // A failed look must not block the repair of a lost node. Without Proxmox, the preview fails.
    if (responds && node.site === "vps") return [messageOf(error)];
    context.progress.say(
      `warning: not checked whether ${node.name} can be created again: ${messageOf(error)}`,
    );
    return [];
  }
}
