import os from "node:os";
import type { Plan, PlannedResource, ResourceState } from "../../cli/deploy/guard/plan";
import type { UpNotes } from "../../cli/deploy/up/featureNotes";
import { type Json, textAt } from "../../config/base/json";
import { isMachineResource, resourceType } from "../../config/base/pulumi/resourceTypes";
import { type Admission, admissionKey } from "./tunnel";

type Admitted = Admission["devices"][number];

function admissionOf(state: ResourceState | undefined): Admission | undefined {
  const text = textAt(state?.inputs as Json | undefined, "metadata", "annotations", admissionKey);
  return text.startsWith("{") ? (JSON.parse(text) as Admission) : undefined;
}

/** The entry that the present configuration of a device matches after the run. */
function successorOf(
  device: Admitted,
  before: Admission,
  after: Admission | undefined,
): Admitted | undefined {
  if (after?.port !== before.port || after.keyNumber !== before.keyNumber) return undefined;
  return after.devices.find(
    ({ publicKey, address }) => publicKey === device.publicKey && address === device.address,
  );
}

/** @returns what a run does to a tunnel that the server still admits afterwards */
function disturbance({ resources }: Plan, server: PlannedResource): string | undefined {
  const changed = resources.filter(({ action }) => action !== "same");
  if (changed.some((one) => isMachineResource(one) && one.action !== "update"))
    return "adds or removes a node, which can cut the tunnel. A new node is not reachable through it";
  if (changed.some((one) => isMachineResource(one) || one.type === resourceType.configurationApply))
    return "changes a node. If that restarts, it can cut the tunnel for minutes";
  return server.action === "same"
    ? undefined
    : "restarts the WireGuard server, which cuts the tunnel for about 20 seconds";
}

/** Names the devices that lose their access, and warns if the run cuts the tunnel of this machine. */
const notes: UpNotes = (plan) => {
  const server = plan.resources.find(({ before }) => admissionOf(before) !== undefined);
  const [before, after] = [server?.before, server?.after].map(admissionOf);
  if (server === undefined || before === undefined) return [];
  const ended = before.devices.filter((one) => successorOf(one, before, after) === undefined);
  const lines =
    ended.length === 0
      ? []
      : [`This run ends the remote access of ${ended.map(({ name }) => name).join(", ")}.`];
  const local = Object.values(os.networkInterfaces())
    .flat()
    .map((one) => one?.address);
  const own = before.devices.find(({ address, isAdmin }) => isAdmin && local.includes(address));
  if (own === undefined) return lines;
  const effect =
    successorOf(own, before, after)?.isAdmin !== true
      ? "cuts that tunnel to the cluster for good"
      : before.proxmox.some((host) => !after?.proxmox.includes(host))
        ? "cuts that tunnel to Proxmox for good"
        : disturbance(plan, server);
  if (effect === undefined) return lines;
  return [
    ...lines,
    `warning: this machine uses the tunnel of the device ${own.name}, and this run ${effect}. The run can stop halfway. ` +
      "Fix: switch the tunnel off, and deploy from the LAN or from an address in hybrid:network.adminCidrs",
  ];
};

export default notes;
