import type { JsonObject } from "../../../base/json";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { csiGuestId, proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import { hasAccountAt, topologyOf } from "../../../config/model/nodes/topology";
import { UnavailableError } from "../../base/unavailableError";
import { requireSecret } from "../../stack/secrets";
import { type Holder, holdersAt } from "../../stack/vendors/attachedDisks";
import { isSameDisk } from "../../stack/vendors/diskIdentity";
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
  type ClusterVolumes,
  type DriverDisk,
  hetznerDisks,
  proxmoxDisks,
  type UnusedDisk,
  unusedDisks,
} from "./orphanedVolumes";
import { restoreFirst } from "./unfinishedRestore";

type Vendor = "hetzner" | "proxmox";

async function listed(context: CheckContext, resource: string): Promise<readonly JsonObject[]> {
  const cluster = await deployedCluster(context);
  try {
    return (await cluster?.list(`/api/v1/${resource}`)) ?? [];
  } catch (error) {
    // Without this list, every disk would be reported as orphaned.
    throw new UnavailableError(messageOf(error), `kubectl get ${resource}`);
  }
}

/** All PersistentVolumes; none without a cluster. @throws UnavailableError if the API does not respond */
export const persistentVolumes = (context: CheckContext): Promise<readonly PersistentVolume[]> =>
  listed(context, "persistentvolumes");

async function disksAt(context: CheckContext, vendor: Vendor): Promise<readonly DriverDisk[]> {
  if (vendor === "proxmox") {
    const hasSeveralHosts = proxmoxHosts(context.settings).length > 1;
    return proxmoxDisks(await context.proxmox.placedDisks(), hasSeveralHosts);
  }
  const project = context.hetzner.withToken(await requireSecret(context, "hcloudCsiToken"));
  return hetznerDisks(await project.volumes());
}

/** Why no disk may be deleted, although no PersistentVolume uses it. */
async function reasonToKeep(context: CheckContext): Promise<string | undefined> {
  const restore = await restoreFirst(context);
  if (restore !== undefined || (await deployedCluster(context)) !== undefined) return restore;
  return "keep it: this state has no cluster, so the disk can belong to another one, or to one that you will restore. If you have destroyed its cluster for good, delete it at its vendor";
}

function deletionFix({ place, removal }: DriverDisk, holders: readonly Holder[]): string {
  const holder = holders.find(({ disks }) => disks.some((disk) => isSameDisk(disk.place, place)));
  return holder === undefined
    ? `check that no other cluster uses this disk and that nobody needs its data, then ${removal}`
    : `keep it while it is attached to ${holder.title}, and find out what uses it there`;
}

const orphanText = ({ size, createdFor }: DriverDisk): string =>
  `${size}, not used by a PersistentVolume${createdFor ? `, created for the claim ${createdFor}` : ""}`;

/** No finding for a disk beside the one that its claim uses: the owner keeps such copies on purpose. */
function namesakeFindings({ subject, size, namesake }: UnusedDisk): readonly Finding[] {
  if (namesake === undefined || namesake.hasOwnDisk) return [];
  const { claim, handle } = namesake;
  const instead = handle ? `whose volume names another disk, ${handle}` : "which has no disk";
  const fix = `keep it: it can have the data of ${claim} (docs/operate/operations.md#copies-of-disks)`;
  return [warning(subject, `${size}, named after the claim ${claim}, ${instead}`, fix)];
}

async function orphanFindings(
  context: CheckContext,
  vendor: Vendor,
  orphans: readonly DriverDisk[],
): Promise<readonly Finding[]> {
  const keep = await reasonToKeep(context);
  const site = vendor === "hetzner" ? "vps" : "home";
  const holders = keep === undefined ? await holdersAt(context, site) : [];
  return orphans.map((disk) =>
    problem(disk.subject, orphanText(disk), keep ?? deletionFix(disk, holders)),
  );
}

async function checkVendor(
  context: CheckContext,
  vendor: Vendor,
  cluster: ClusterVolumes,
): Promise<readonly Finding[]> {
  try {
    const unused = unusedDisks(await disksAt(context, vendor), cluster);
    const orphans = unused.filter(({ namesake }) => namesake === undefined);
    const namesakes = unused.flatMap(namesakeFindings);
    if (orphans.length > 0)
      return [...(await orphanFindings(context, vendor, orphans)), ...namesakes];
    const copies = unused.length - namesakes.length;
    const note = copies > 0 ? `; copies of disks that are in use: ${copies}` : "";
    return [ok(vendor, `no orphaned disks${note}`), ...namesakes];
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
    const cluster: ClusterVolumes = {
      volumes: await persistentVolumes(context),
      claims: await listed(context, "persistentvolumeclaims"),
    };
    const findings = await Promise.all(
      topologyOf(context.settings)
        .sites.filter((site) => hasAccountAt(context.settings, site))
        .map((site) => checkVendor(context, site === "vps" ? "hetzner" : "proxmox", cluster)),
    );
    return findings.flat();
  },
};
