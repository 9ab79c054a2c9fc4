import { randomUUID } from "node:crypto";
import { textAt } from "../../../../base/json";
import { csiDrivers } from "../../../../config/model/storage/volumeClasses";
import { imageIdOf } from "../../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { createServer } from "../../../../simulation/hetzner/servers";
import { createVolume } from "../../../../simulation/hetzner/volumes";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { hosts, hostsSetting } from "../../../../simulation/proxmox/home";
import { allocate, copyVolume, keyOf } from "../../../../simulation/proxmox/volumes";
import { changeSetting } from "../../../../simulation/settings";
import type { Store } from "../../../../simulation/store";
import type { Cluster } from "./cluster";
import { leftovers } from "./leftovers";
import type { Lab } from "../../../../lab/lab";

/** Creates a disk as the CSI driver of a site does. @returns its handle */
function createDisk(
  { world, adopted }: Pick<Lab, "world" | "adopted">,
  site: "vps" | "home",
  name: string,
): string | undefined {
  if (site === "vps") {
    const cloud = new HetznerCloud(world);
    const [server] = cloud.all("server");
    if (server === undefined) return undefined;
    const labels = { "pvc-name": "data", "pvc-namespace": "shop" };
    const { id } = createVolume(cloud, { name, labels, sizeGb: 10, location: server.location });
    return `${id}`;
  }
  const proxmox = new ProxmoxCluster(world);
  const [vm] = proxmox.all("vm");
  if (vm === undefined || adopted === undefined) return undefined;
  const datastoreId = adopted.sites.home.proxmox.volumeDatastore;
  allocate(proxmox, {
    name,
    node: vm.node,
    datastoreId,
    sizeGiB: 1,
    ownerVmId: 9_999,
    attachedTo: null,
  });
  return `home/${vm.node}/${datastoreId}/vm-9999-${name}`;
}

export interface Disks {
  /** The names of the cluster's disks, by their claim. */
  readonly claimed: ReadonlyMap<string, string>;
  /** The names of what another cluster has at the same vendors. */
  readonly foreign: readonly string[];
}

/** Gives each site a retained volume, and a disk of another cluster whose claim has the same name. */
export async function addDisks(lab: Lab, cluster: Cluster): Promise<Disks> {
  const claimed = new Map<string, string>();
  for (const volume of await cluster.client().list("v1", "PersistentVolume")) {
    const storageClass = textAt(volume, "spec", "storageClassName");
    if (!/^(hcloud|proxmox)/.test(storageClass)) continue;
    const claim = ["namespace", "name"].map((key) => textAt(volume, "spec", "claimRef", key));
    claimed.set(claim.join("/"), volume.metadata.name);
  }
  // After a rebuild, the vendors still have the disks that the former cluster retained.
  const foreign = leftovers(lab.world)
    .flatMap(({ what }) => /pvc-[\w-]+/.exec(what) ?? [])
    .filter((name) => ![...claimed.values()].includes(name));
  for (const site of ["vps", "home"] as const) {
    const [own, other] = [`pvc-${randomUUID()}`, `pvc-${randomUUID()}`];
    const volumeHandle = createDisk(lab, site, own);
    if (volumeHandle === undefined) continue;
    createDisk(lab, site, other);
    const spec = {
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
      claimRef: { namespace: "shop", name: `data-${site}` },
      csi: { driver: csiDrivers[site], volumeHandle },
    };
    // Only the handle leads to the disk.
    const metadata = { name: `imported-${site}` };
    await cluster
      .client()
      .apply({ apiVersion: "v1", kind: "PersistentVolume", metadata, spec }, { manager: "drill" });
    claimed.set(`shop/data-${site}`, own);
    foreign.push(other);
  }
  const cloud = new HetznerCloud(lab.world);
  if (cloud.all("server").length > 0) {
    const imageId = imageIdOf(cloud, "ubuntu-24.04");
    const { id, name } = createServer(cloud, {
      name: "mail",
      location: "fsn1",
      imageId,
      serverType: "cx23",
    });
    foreign.push(name, `primary_ip-${id}`);
  }
  return { claimed, foreign };
}

/**
 * Copies each Proxmox disk of a claim to a new datastore, and to a new host with the same datastores.
 *
 * @returns the keys of the copies in the simulation
 */
export function addCopies(world: Store): readonly string[] {
  const proxmox = new ProxmoxCluster(world);
  const disks = proxmox.all("volume").filter(({ id }) => id.includes("-pvc-"));
  const [first] = hosts(world);
  if (first === undefined || disks.length === 0) return [];
  const backup = { id: "backup", type: "zfspool", contents: ["images"], sizeGiB: 100_000 };
  changeSetting(world, hostsSetting, [
    ...hosts(world).map((host) => ({ ...host, datastores: [backup, ...host.datastores] })),
    { ...first, name: "offsite" },
  ]);
  const isLocal = (datastoreId: string): boolean =>
    first.datastores.some(({ id, isShared }) => id === datastoreId && !isShared);
  return disks
    .flatMap((disk) => [
      copyVolume(proxmox, disk, { datastoreId: backup.id }),
      ...(isLocal(disk.datastoreId) ? [copyVolume(proxmox, disk, { node: "offsite" })] : []),
    ])
    .map(keyOf);
}
