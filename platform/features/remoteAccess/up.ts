import os from "node:os";
import type { Plan, PlannedResource, ResourceState } from "../../../cli/deploy/guard/plan";
import type { UpNotes } from "../../../cli/deploy/up/featureNotes";
import { isMachineResource, resourceType } from "../../../base/pulumi/resourceTypes";
import { type Admission, admissionKey } from "./tunnel";
import { annotationOf } from "../../../cli/stack/cluster/objects";

type Admitted = Admission["devices"][number];

function admissionOf(state: ResourceState | undefined): Admission | undefined {
  const text = annotationOf(state?.inputs, admissionKey);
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

/** @returns what an administrator's tunnel cannot reach after the run */
function finalCut(
  device: Admitted,
  before: Admission,
  after: Admission | undefined,
): string | undefined {
  const staysAdmin = successorOf(device, before, after)?.isAdmin === true;
  if (!staysAdmin) return "cuts that tunnel to the cluster for good";
  const losesProxmox = before.proxmox.some((host) => !after?.proxmox.includes(host));
  return losesProxmox ? "cuts that tunnel to Proxmox for good" : undefined;
}

/** @returns what a run does to a tunnel that the server still admits afterwards */
function disturbance({ resources }: Plan, server: PlannedResource): string | undefined {
  const changed = resources.filter(({ action }) => action !== "same");
  if (changed.some((resource) => isMachineResource(resource) && resource.action !== "update"))
    return "adds or removes a node, which can cut the tunnel. A new node is not reachable through it";
  if (
    changed.some(
      (resource) =>
        isMachineResource(resource) || resource.type === resourceType.configurationApply,
    )
  )
    return "changes a node. If that restarts, it can cut the tunnel for minutes";
  return server.action === "same"
    ? undefined
    : "restarts the WireGuard server, which cuts the tunnel for about 20 seconds";
}

/** Names the devices that lose their access, and warns if the run cuts the tunnel of this machine. */
const notes = (plan: Plan): readonly string[] => {
  const server = plan.resources.find(({ before }) => admissionOf(before) !== undefined);
  const [before, after] = [server?.before, server?.after].map(admissionOf);
  if (server === undefined || before === undefined) return [];
  const ended = before.devices.filter((device) => successorOf(device, before, after) === undefined);
  const lines =
    ended.length === 0
      ? []
      : [`This run ends the remote access of ${ended.map(({ name }) => name).join(", ")}.`];
  const local = Object.values(os.networkInterfaces())
    .flat()
    .map((link) => link?.address);
  const own = before.devices.find(({ address, isAdmin }) => isAdmin && local.includes(address));
  if (own === undefined) return lines;
  const effect = finalCut(own, before, after) ?? disturbance(plan, server);
  if (effect === undefined) return lines;
  return [
    ...lines,
    `warning: this machine uses the tunnel of the device ${own.name}, and this run ${effect}. The run can stop halfway. ` +
      "Fix: switch the tunnel off, and deploy from the LAN or from an address in hybrid:network.adminCidrs",
  ];
};

export default notes satisfies UpNotes;
