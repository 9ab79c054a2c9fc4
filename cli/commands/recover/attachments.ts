import { readFileSync } from "node:fs";
import { Reader } from "protobufjs";
import { hasEtcdData } from "../../../components/talosNode/gate/machineState";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { FixableError } from "../../../base/fixableError";
import type { VolumeAttachment } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { shellWord } from "../../../base/shell";
import { datastoreOfClass } from "../../../platform/settings/claims";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import type { Site } from "../../../config/sections/settings";
import { RestoreLease } from "../../backups/loss/lease";
import { exitCodes } from "../../base/command/exitCodes";
import {
  detachDisks,
  forgetAttachment,
  mountsOf,
  nodesAt,
  settleAttachments,
} from "../../deploy/nodes/attachments";
import { type NodeContext, openNodes } from "../../deploy/nodes/context";
import { rebootNodes, risksOf } from "../../deploy/nodes/preparation";
import { compareAttachments, sitesWithDisks } from "../../health/doctor/attachments";
import { attachmentsPath, nameOf, storageClassOf } from "../../stack/cluster/objects";
import { databaseRisks } from "../../stack/cluster/lostDatabases";
import { extended, type StackContext } from "../../stack/context";
import { deployedClaims } from "../../stack/state/resources";
import { type AttachedDisk, type Holder, holdersAt } from "../../stack/vendors/attachedDisks";
import {
  generatedVolumeName,
  isHandleOf,
  volumeNameOfDisk,
} from "../../stack/vendors/diskIdentity";
import { isCsiDisk } from "../../stack/vendors/proxmox";

const runbook = "docs/runbooks/etcd.md#restore-etcd";

function readSnapshot(file: string): Buffer {
  try {
    const snapshot = readFileSync(file);
    if (snapshot.includes("/registry/")) return snapshot;
    throw new Error(`${file} has no Kubernetes objects`);
  } catch (error) {
    throw new FixableError(
      `--snapshot: expected a decrypted etcd snapshot: ${messageOf(error)}`,
      runbook,
      { cause: error },
    );
  }
}

/** In the protobuf of a PersistentVolume, the handle is the field after the driver. */
function handlesIn(snapshot: Buffer, site: Site): readonly string[] {
  const start = `${csiDrivers[site]}\u0012`;
  const handles: string[] = [];
  for (let at = snapshot.indexOf(start); at >= 0; at = snapshot.indexOf(start, at + 1))
    handles.push(Reader.create(snapshot.subarray(at + start.length)).string());
  return handles;
}

async function requireReset({ controlPlanes, clients, stack }: NodeContext): Promise<void> {
  const answers = await Promise.all(
    controlPlanes.map(({ address }) => hasEtcdData(address, clients.talos)),
  );
  const { name } = controlPlanes[answers.indexOf(true)] ?? {};
  if (name !== undefined)
    throw new FixableError(
      `${name}: has etcd data`,
      `reset it first (${runbook}). If you have bootstrapped it already: hybrid recover --attachments --stack ${stack}`,
    );
  if (!answers.includes(false))
    throw new FixableError(
      "no control plane responds",
      "wait until they have rebooted, and run the command again",
    );
}

type IsOwn = (disk: AttachedDisk, holder: Holder) => boolean;

/** Tells the disks of this cluster from their copies, and from those of others. */
function ownDisksOf({ resources, settings }: NodeContext, site: Site, snapshot: Buffer): IsOwn {
  const handles = handlesIn(snapshot, site);
  // A claim that is newer than the snapshot has no handle. Its UID names its disk, where its class points.
  const newerClaims = deployedClaims(resources).filter(
    (claim) => !handles.some((handle) => handle.includes(generatedVolumeName(claim))),
  );
  const isOfNewerClaim = ({ place }: AttachedDisk): boolean =>
    "volid" in place &&
    newerClaims.some((claim) => {
      const datastore = datastoreOfClass(settings, storageClassOf(claim));
      const hasName = volumeNameOfDisk(place) === generatedVolumeName(claim);
      return hasName && place.volid.startsWith(`${datastore}:`);
    });
  return (disk, { node }) =>
    handles.some((handle) => isHandleOf(handle, disk.place)) ||
    (node !== undefined && isOfNewerClaim(disk));
}

/** The machines with a disk of this cluster, and its nodes with any disk of a CSI driver. */
async function holdersToEmpty(
  context: NodeContext,
  site: Site,
  isOwn: IsOwn,
): Promise<readonly Holder[]> {
  return (await holdersAt(context, site)).filter((holder) =>
    holder.disks.some((disk) => isOwn(disk, holder) || (holder.node && isCsiDisk(disk.id))),
  );
}

/** The nodes that `detachAll` can restart: all of the site, if its vendor does not respond now. */
async function nodesToRestart(
  context: NodeContext,
  site: Site,
  snapshot: Buffer,
): Promise<readonly string[]> {
  try {
    const holders = await holdersToEmpty(context, site, ownDisksOf(context, site, snapshot));
    return holders.flatMap(({ node, isOff }) => (node && !isOff ? node.name : []));
  } catch {
    return allNodes(context.settings)
      .filter((node) => node.site === site)
      .map(({ name }) => name);
  }
}

/** Without an API server, a node that reboots starts no pod with a volume. */
export async function detachAll(context: NodeContext, site: Site, snapshot: Buffer): Promise<void> {
  const isOwn = ownDisksOf(context, site, snapshot);
  const marks = ["/kubernetes.io~csi/", "/kubernetes.io/csi/"];
  for (const holder of await holdersToEmpty(context, site, isOwn)) {
    const { node, title, disks } = holder;
    const mounts = await mountsOf(context, site, holder);
    if (node && marks.some((mark) => mounts.includes(mark))) {
      context.progress.say(`restarting ${node.name}, which stops its pods`);
      await rebootNodes(context, [node], "recovery");
    }
    context.progress.say(`detaching the volumes from ${title}`);
    await detachDisks(context, site, holder, (disk) => isOwn(disk, holder), marks);
    const other = disks.find((disk) => isCsiDisk(disk.id) && !isOwn(disk, holder));
    if (other)
      throw new FixableError(
        `${title}: neither the snapshot nor the state has ${other.id}, and a pod could mount it by its slot`,
        `it is unmounted, so detach ${other.slot} in Proxmox VE, and run the command again`,
      );
  }
}

/** Prints what the restarts put at risk. etcd is reset, so no API server runs. */
export async function showRestarts(context: NodeContext, snapshot: Buffer): Promise<void> {
  const { progress, settings } = context;
  const rebooted: string[] = [];
  for (const site of sitesWithDisks(settings))
    rebooted.push(...(await nodesToRestart(context, site, snapshot)));
  if (rebooted.length > 0) progress.say(`These nodes can restart: ${rebooted.join(", ")}`);
  for (const risk of await risksOf(settings, undefined, { rebooted })) progress.say(risk);
}

/** Empties the vendors' record before the bootstrap, and that of Kubernetes as soon as it is back. */
async function accompanyBootstrap(context: NodeContext, file: string, yes: boolean): Promise<void> {
  const { cluster, progress, settings, stack, terminal, wait } = context;
  const snapshot = readSnapshot(file);
  await requireReset(context);
  await showRestarts(context, snapshot);
  await terminal.requireConsent(
    `Restart the nodes of ${stack} that have volumes mounted, and detach these?`,
    { yes, otherwise: "nothing was changed" },
  );
  // The bootstrap may have preceded the answer.
  await requireReset(context);
  for (const site of sitesWithDisks(settings)) {
    await detachAll(context, site, snapshot).catch((error: unknown) => {
      // No pod can mount another volume of Hetzner, and its account may be what is lost.
      if (site === "home") throw error;
      terminal.warn(`volumes at Hetzner may stay attached: ${messageOf(error)}`);
    });
  }
  progress.say("Bootstrap etcd now, in another terminal. This command must keep running.");
  const look = async (): Promise<void> => {
    const attachments: readonly VolumeAttachment[] = await cluster.list(attachmentsPath);
    for (const attachment of attachments) {
      if (Object.values<string>(csiDrivers).includes(attachment.spec?.attacher ?? ""))
        await forgetAttachment(cluster, nameOf(attachment));
    }
  };
  await wait.until(look, {
    what: "the restored cluster",
    seconds: Infinity,
    tolerates: () => true,
  });
}

async function confirmCordon(context: NodeContext, site: Site, yes: boolean): Promise<void> {
  const { cluster, progress, settings, terminal } = context;
  const cordoned = await nodesAt(context, site);
  progress.say(`Until the disks are detached, no new pod starts on ${cordoned.join(", ")}.`);
  for (const risk of await risksOf(settings, cluster, { cordoned })) progress.say(risk);
  for (const risk of await databaseRisks(context, { nodes: cordoned })) progress.say(risk);
  await terminal.requireConsent("Restart the pods of these claims, and attach their disks again?", {
    yes,
    otherwise: "these attachments still differ",
  });
}

/** A vendor that does not respond keeps back only its own site. @returns the exit code */
export async function settleSites(context: NodeContext, yes: boolean): Promise<number> {
  const { cluster, command, progress, settings, stack, terminal } = context;
  let isKnown = true;
  for (const site of sitesWithDisks(settings)) {
    const compare = () => compareAttachments(context, cluster, site);
    const shown = await compare().catch((error: unknown) => {
      terminal.warn(`${site}: its attachments are unknown: ${messageOf(error)}`);
      return undefined;
    });
    isKnown &&= shown !== undefined;
    if (shown === undefined) continue;
    for (const { claim, seen } of shown) progress.say(`${claim}: ${seen}`);
    if (shown.length > 0) await confirmCordon(context, site, yes);
    const lease = await RestoreLease.ofCluster(context, stack);
    try {
      const guarded = extended(context, { cluster: lease.guarding(cluster) });
      // The answer can take long.
      await settleAttachments(guarded, site, shown.length > 0 ? await compare() : []);
    } finally {
      await lease.release();
    }
  }
  progress.say(
    isKnown
      ? `${stack}: no attachment differs. Kubernetes attaches the volumes of waiting pods within minutes.`
      : `${stack}: a site was not compared. Fix: correct the cause, and run '${command}' again`,
  );
  return isKnown ? 0 : exitCodes.failure;
}

/** `hybrid recover --attachments`. @param file the etcd snapshot that is about to be restored */
export async function recoverAttachments(
  invocation: StackContext,
  file: string | undefined,
  yes: boolean,
): Promise<number> {
  const context = await openNodes(
    invocation,
    `hybrid recover --attachments --stack ${invocation.stack}`,
  );
  if (file !== undefined) {
    const command = `${context.command} --snapshot ${shellWord(file)}`;
    await accompanyBootstrap(extended(context, { command }), file, yes);
  }
  return settleSites(context, yes);
}
