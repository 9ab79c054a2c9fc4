import { type JsonObject, objectAt, textAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { csiGuestId } from "../../../config/model/nodes/proxmoxHosts";
import { hasAccountAt, topologyOf } from "../../../config/model/nodes/topology";
import { UnavailableError } from "../../base/unavailableError";
import { requireSecret } from "../../stack/secrets";
import { type Holder, holdersAt } from "../../stack/vendors/attachedDisks";
import {
  type Check,
  type CheckContext,
  type Finding,
  ok,
  problem,
  unknown,
  warning,
} from "../checks/check";
import { deployedCluster } from "./deployedCluster";
import {
  type Disks,
  type OrphanedVolume,
  orphanedVolumes,
  type VolumeSource,
} from "./orphanedVolumes";
import { restoreFirst } from "./unfinishedRestore";

/** All PersistentVolumes; none without a cluster. @throws UnavailableError if the API does not respond */
export async function persistentVolumes(context: CheckContext): Promise<readonly JsonObject[]> {
  const cluster = await deployedCluster(context);
  try {
    return (await cluster?.list("/api/v1/persistentvolumes")) ?? [];
  } catch (error) {
    // Without this list, every disk would be reported as orphaned.
    throw new UnavailableError(messageOf(error), "kubectl get persistentvolumes");
  }
}

async function disksAt(context: CheckContext, vendor: keyof Disks): Promise<Disks> {
  if (vendor === "proxmox") return { hetzner: [], proxmox: await context.proxmox.volumeDisks() };
  const project = context.hetzner.withToken(await requireSecret(context, "hcloudCsiToken"));
  return { hetzner: await project.volumes(), proxmox: [] };
}

/** Why no disk may be deleted, although no PersistentVolume uses it. */
async function reasonToKeep(context: CheckContext): Promise<string | undefined> {
  const restore = await restoreFirst(context);
  if (restore !== undefined || (await deployedCluster(context)) !== undefined) return restore;
  return "keep it: this state has no cluster, so the disk can belong to another one, or to one that you will restore. If you have destroyed its cluster for good, delete it at its vendor";
}

function deletionFix({ id, removal }: OrphanedVolume, holders: readonly Holder[]): string {
  const holder = holders.find(({ disks }) => disks.some((disk) => disk.id === id));
  return holder === undefined
    ? `check that no other cluster uses this disk and that nobody needs its data, then ${removal}`
    : `keep it while it is attached to ${holder.title}, and find out what uses it there`;
}

async function checkVendor(
  context: CheckContext,
  vendor: keyof Disks,
  used: readonly VolumeSource[],
): Promise<readonly Finding[]> {
  try {
    const orphaned = orphanedVolumes(await disksAt(context, vendor), used);
    if (orphaned.length === 0) return [ok(vendor, "no orphaned disks")];
    const keep = await reasonToKeep(context);
    if (keep !== undefined)
      return orphaned.map(({ subject, seen }) => problem(subject, seen, keep));
    const holders = await holdersAt(context, vendor === "hetzner" ? "vps" : "home");
    return orphaned.map((disk) => problem(disk.subject, disk.seen, deletionFix(disk, holders)));
  } catch (error) {
    if (error instanceof UnavailableError) return [unknown(vendor, error.problem, error.fix)];
    throw error;
  }
}

/** Checks that no guest owns the disks of Proxmox CSI. */
export const reservedGuest: Check = {
  name: "guest-id",
  site: "home",
  skippedWith: "proxmox",
  run: async ({ proxmox }) => {
    const guest = (await proxmox.resources()).find(({ vmid }) => vmid === csiGuestId);
    if (guest === undefined) return [ok(`${csiGuestId}`, "no guest owns the disks of volumes")];
    const seen = `the guest '${guest.name ?? ""}' has the ID of all volumes' disks, so its deletion can delete them`;
    // Proxmox deletes every disk that the settings of the guest list, also as unused. `qm rescan` lists them all.
    const settings = `/etc/pve/${guest.type === "lxc" ? "lxc" : "qemu-server"}/${csiGuestId}.conf`;
    const fix = `do not delete it. Stop it, and make a full clone with another ID. Then, on ${guest.node}: mv -n ${settings} /root/`;
    return [warning(`${csiGuestId}`, seen, fix)];
  },
};

/** Checks that the CSI drivers left no disks that the cluster does not use. */
export const orphanedDisks: Check = {
  name: "volumes",
  run: async (context) => {
    const used = (await persistentVolumes(context)).map((volume) => {
      const csi = objectAt(volume, "spec", "csi");
      return { driver: textAt(csi, "driver"), handle: textAt(csi, "volumeHandle") };
    });
    const findings = await Promise.all(
      topologyOf(context.settings)
        .sites.filter((site) => hasAccountAt(context.settings, site))
        .map((site) => checkVendor(context, site === "vps" ? "hetzner" : "proxmox", used)),
    );
    return findings.flat();
  },
};
