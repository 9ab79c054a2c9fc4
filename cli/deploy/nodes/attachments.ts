import { createHash } from "node:crypto";
import { ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../base/fixableError";
import type { Site } from "../../../config/sections/settings";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { NotYet } from "../../base/wait";
import { type Difference, foreignFix, isForeign } from "../../health/doctor/attachments";
import type { Cluster } from "../../stack/cluster/cluster";
import {
  attachedVolumeOf,
  attachmentsPath,
  claimNamesOf,
  isDeleted,
  labelOf,
  nameOf,
  namespaceOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import { type AttachedDisk, type Holder, holdersAt } from "../../stack/vendors/attachedDisks";
import { isHandleOf, volumeNameOfDisk } from "../../stack/vendors/diskIdentity";
import type { NodeContext } from "./context";
import { cordonNodes, uncordonNodes } from "./cordons";
import { runsTalos } from "./liveness";
import { gpuRisksOf } from "./preparation";
import { talosctl } from "./programs";

/* No disk is detached before its node confirms the unmount, or the vendor that the node is off. */

/** Without its finalizer, the driver detaches nothing when a VolumeAttachment is deleted. */
const release = (cluster: Cluster, name: string): Promise<unknown> =>
  cluster
    .patch(`${attachmentsPath}/${name}`, { metadata: { finalizers: null } })
    .catch(ignoreNotFound);

/** Deletes a VolumeAttachment, and leaves its disk where it is. */
export async function forgetAttachment(cluster: Cluster, name: string): Promise<void> {
  const path = `${attachmentsPath}/${name}`;
  await release(cluster, name);
  await cluster.remove(path);
  // A driver that is still trying to attach the disk adds it again.
  if (isDeleted((await cluster.find(path)) ?? {})) await release(cluster, name);
}

const holderNow = async (
  context: NodeContext,
  site: Site,
  { title }: Holder,
): Promise<Holder | undefined> =>
  (await holdersAt(context, site)).find((holder) => holder.title === title);

/** What lets the next run know that a node has no mount. */
function unconfirmedFix(context: NodeContext, site: Site, { node, title }: Holder): string {
  const { command, controlPlanes, settings } = context;
  const isOnlyApi = controlPlanes.length === 1 && controlPlanes[0]?.name === node?.name;
  const atVendor = site === "vps" ? "at Hetzner" : "in Proxmox VE";
  const remedy = isOnlyApi ? `restart ${title}` : `switch ${title} off`;
  return [
    `its disks stay attached. Check that this machine reaches ${node?.address}, or else ${remedy} ${atVendor}. Then run '${command}' again`,
    ...gpuRisksOf(settings, [node?.name ?? ""]),
  ].join("\n");
}

/**
 * Waits until a node reports its mounts, or its vendor that it is off: then it has none. Silence confirms nothing.
 *
 * @param ended also waits until no mount has one of these texts
 */
export async function mountsOf(
  context: NodeContext,
  site: Site,
  holder: Holder,
  ended: readonly string[] = [],
): Promise<string> {
  const { node, title } = holder;
  if (node === undefined) throw new FixableError(`${title}: is no node of this stack`, foreignFix);
  const look = async (): Promise<string | NotYet> => {
    // The owner can switch it on or off during the wait.
    if ((await holderNow(context, site, holder))?.isOff) return "";
    const mounts = await talosctl(context, node, ["read", "/proc/mounts"]);
    if (!mounts.includes(" /proc ")) return new NotYet("it has listed no mounts");
    return ended.some((text) => mounts.includes(text)) ? new NotYet("one is mounted") : mounts;
  };
  return context.wait.until(look, {
    what: `${node.name} to confirm that its volumes are unmounted`,
    seconds: 600,
    pollSeconds: 3,
    tolerates: () => true,
    fix: unconfirmedFix(context, site, holder),
  });
}

/** Detaches disks from a node whose pods are stopping. @param marks texts by which its mounts name them */
export async function detachDisks(
  context: NodeContext,
  site: Site,
  holder: Holder,
  isChosen: (disk: AttachedDisk) => boolean,
  marks: readonly string[],
): Promise<void> {
  await mountsOf(context, site, holder, marks);
  const look = async (): Promise<NotYet | undefined> => {
    const now = await holderNow(context, site, holder);
    const left = now?.disks.filter(isChosen) ?? [];
    if (now === undefined || left.length === 0) return undefined;
    // The attempts can take minutes, so each needs its own confirmation.
    const mounts = await mountsOf(context, site, now);
    if (marks.some((mark) => mounts.includes(mark))) return new NotYet("one is mounted again");
    for (const disk of left) await disk.detach();
    return new NotYet(left.map(({ id }) => id).join(", "));
  };
  await context.wait.until(look, {
    what: `the detachment of the disks of ${holder.title}`,
    seconds: 300,
    pollSeconds: 2,
    // A vendor locks a machine during each action.
    tolerates: () => true,
    fix: `run '${context.command}' again`,
  });
}

/** The kubelet names the mount of a pod by the volume, and that of the device by the hash of the handle. */
const marksOf = ({ volume, handle }: Difference): readonly string[] => [
  `/${volume}/`,
  createHash("sha256").update(handle).digest("hex"),
];

/** The nodes that `settleAttachments` cordons. */
export const nodesAt = async ({ cluster }: NodeContext, site: Site): Promise<readonly string[]> =>
  (await cluster.list("/api/v1/nodes"))
    .filter((node) => labelOf(node, siteLabelKey) === site)
    .map(nameOf);

/** No successor may start at this site before the detachment: Proxmox would attach its disk to a second VM. */
async function stopPods(
  context: NodeContext,
  site: Site,
  differences: readonly Difference[],
): Promise<void> {
  const { cluster } = context;
  await cordonNodes(context, await nodesAt(context, site), "attachments");
  // First, or the end of one pod would detach the disk that another one has mounted by mistake.
  // The record stays until the unmount: Kubernetes would replace it by a right one, which hides the wrong mount.
  for (const { attachment, holder } of differences)
    if (attachment) await (holder ? release : forgetAttachment)(cluster, attachment);
  const claims = differences.map(({ claim }) => claim);
  for (const pod of await cluster.list("/api/v1/pods")) {
    if (claimNamesOf(pod).some((claim) => claims.includes(`${namespaceOf(pod)}/${claim}`)))
      await cluster.remove(`/api/v1/namespaces/${namespaceOf(pod)}/pods/${nameOf(pod)}`);
  }
}

/** Proxmox CSI looks for a disk in a VM by its name alone, so it would give the next pod this copy again. */
function refuseAttachedCopy({ command }: NodeContext, difference: Difference): void {
  const { attachment, claim, handle, holder, volume } = difference;
  const copy = holder?.disks.find(
    ({ place }) =>
      "volid" in place && volumeNameOfDisk(place) === volume && !isHandleOf(handle, place),
  );
  if (attachment === undefined || holder === undefined || copy === undefined) return;
  throw new FixableError(
    `${claim}: ${copy.slot} of ${holder.title} has ${copy.id}, which only has the name of its disk ${handle}. Either can have the newer data`,
    `docs/runbooks/etcd.md#a-copy-is-attached, then run '${command}' again`,
  );
}

/** A token can lack the right to see a machine, which then looks deleted. */
async function refuseUnlistedNode(context: NodeContext, difference: Difference): Promise<void> {
  const { attachment, claim, holder } = difference;
  if (holder !== undefined || attachment === undefined) return;
  const record = await context.cluster.find(`${attachmentsPath}/${attachment}`);
  const node = context.nodes.find(({ name }) => name === nodeNameOf(record ?? {}));
  if (node === undefined || !(await runsTalos(context, node))) return;
  throw new FixableError(
    `${claim}: ${node.name} runs, but its vendor does not list it, so its disks are unknown`,
    `give the stack's token of the vendor access to that machine, and run '${context.command}' again`,
  );
}

/** Ends the attachments that differ, on both sides. Kubernetes then attaches each disk where a pod needs it. */
export async function settleAttachments(
  context: NodeContext,
  site: Site,
  differences: readonly Difference[],
): Promise<void> {
  const foreign = differences.find(isForeign);
  if (foreign) throw new FixableError(`${foreign.claim}: ${foreign.seen}`, foreignFix);
  for (const difference of differences) {
    refuseAttachedCopy(context, difference);
    await refuseUnlistedNode(context, difference);
  }
  const holders = new Set(differences.flatMap(({ holder }) => holder ?? []));
  // A silent node must not leave the site cordoned. The others wait too: one volume can differ on two nodes.
  for (const holder of holders) await mountsOf(context, site, holder);
  if (differences.length > 0) await stopPods(context, site, differences);
  for (const holder of holders) {
    const own = differences.filter((difference) => difference.holder === holder);
    context.progress.say(
      `detaching ${own.map(({ claim }) => claim).join(", ")} from ${holder.title}`,
    );
    const isOwn = ({ place }: AttachedDisk): boolean =>
      own.some(({ handle }) => isHandleOf(handle, place));
    await detachDisks(context, site, holder, isOwn, own.flatMap(marksOf));
    for (const attachment of await context.cluster.list(attachmentsPath)) {
      const name = attachedVolumeOf(attachment);
      if (nodeNameOf(attachment) === holder.node?.name && own.some(({ volume }) => volume === name))
        await forgetAttachment(context.cluster, nameOf(attachment));
    }
  }
  await uncordonNodes(context, await nodesAt(context, site), "attachments");
}
