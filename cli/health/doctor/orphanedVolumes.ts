import { csiDrivers, diskOfHandle } from "../../stack/vendors/attachedDisks";
import type { HetznerVolume } from "../../stack/vendors/hetzner";
import { isCsiDisk, type ProxmoxDisk } from "../../stack/vendors/proxmox";

/** The disk of a PersistentVolume. */
export interface VolumeSource {
  readonly driver: string;
  readonly handle: string;
}

/** A disk that a CSI driver created and that no PersistentVolume of the cluster uses. */
export interface OrphanedVolume {
  /** At its vendor. */
  readonly id: string;
  readonly subject: string;
  readonly seen: string;
  /** The command that deletes the disk. */
  readonly removal: string;
}

export interface Disks {
  readonly hetzner: readonly HetznerVolume[];
  readonly proxmox: readonly ProxmoxDisk[];
}

const claimLabel = "pvc-name";
const namespaceLabel = "pvc-namespace";

/** CSI drivers create these names and labels. Disks that an owner created by hand have none. */
const isFromHetznerDriver = ({ name, labels }: HetznerVolume): boolean =>
  name.startsWith("pvc-") || labels[claimLabel] !== undefined;

const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(0)} GiB`;

function claimOf(labels: HetznerVolume["labels"]): string {
  const [name, namespace] = [labels[claimLabel], labels[namespaceLabel]];
  return name === undefined ? "" : `, created for the claim ${namespace ?? "?"}/${name}`;
}

/** @param volumes all PersistentVolumes of the cluster; none if the cluster was destroyed */
export function orphanedVolumes(
  { hetzner, proxmox }: Disks,
  volumes: readonly VolumeSource[],
): readonly OrphanedVolume[] {
  const handlesOf = (driver: string): readonly string[] =>
    volumes.filter((volume) => volume.driver === driver).map(({ handle }) => handle);
  const used = {
    hetzner: new Set(handlesOf(csiDrivers.vps)),
    proxmox: new Set(handlesOf(csiDrivers.home).map(diskOfHandle)),
  };
  return [
    ...hetzner
      .filter((volume) => isFromHetznerDriver(volume) && !used.hetzner.has(`${volume.id}`))
      .map(({ id, name, size, labels }) => ({
        id: `${id}`,
        subject: `Hetzner volume ${name}`,
        seen: `${size} GB, not used by a PersistentVolume${claimOf(labels)}`,
        removal: `hcloud volume delete ${id}`,
      })),
    ...proxmox
      .filter((disk) => isCsiDisk(disk.volid) && !used.proxmox.has(disk.volid))
      .map(({ volid, size, host }) => ({
        id: volid,
        subject: `Proxmox disk ${volid}`,
        seen: `${gib(size)}, not used by a PersistentVolume`,
        removal: `${host === undefined ? "" : `on ${host}: `}pvesm free ${volid}`,
      })),
  ];
}
