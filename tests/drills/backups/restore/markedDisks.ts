import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { atlas, hosts, hostsSetting } from "../../../../simulation/proxmox/home";
import type { Volume } from "../../../../simulation/proxmox/objects";
import { copyVolume, disksOf, keyOf } from "../../../../simulation/proxmox/volumes";
import { changeSetting } from "../../../../simulation/settings";
import type { Store } from "../../../../simulation/store";
import { recordsOf } from "../../../../simulation/talos/records";

export const [copyDatastore, copyHost] = ["backup", "boreas"];

/** Gives the host a second datastore for disks, and the Proxmox cluster a second host, on which no VM runs. */
export function addPlacesForCopies(world: Store): void {
  const [host = atlas] = hosts(world);
  const datastore = { id: copyDatastore, type: "zfspool", contents: ["images"], sizeGiB: 4_000 };
  const first = { ...host, datastores: [...host.datastores, datastore] };
  changeSetting(world, hostsSetting, [first, { ...first, name: copyHost }]);
}

/** The disks of the applications, each with its own marker. That of a Hetzner volume follows from its ID. */
export class MarkedDisks {
  readonly #proxmox: ProxmoxCluster;
  readonly #hetznerMarkers = new Map<string, string>();
  /** By application, the name of its PersistentVolume. */
  readonly #volumes = new Map<string, string>();

  public constructor(private readonly world: Store) {
    this.#proxmox = new ProxmoxCluster(world);
  }

  /** The markers of all disks at Proxmox. */
  public get markers(): readonly string[] {
    return this.#proxmox
      .all("volume")
      .flatMap(({ marker }) => marker ?? [])
      .toSorted();
  }

  public mark(app: string, volume: string): void {
    this.#volumes.set(app, volume);
    const atHetzner = new HetznerCloud(this.world)
      .all("volume")
      .find(({ name }) => name === volume);
    if (atHetzner) this.#hetznerMarkers.set(`${atHetzner.id}`, app);
    for (const disk of this.#proxmox.all("volume").filter(({ id }) => id.endsWith(volume)))
      this.#proxmox.objects("volume").put(keyOf(disk), { ...disk, marker: app });
  }

  public copy(marker: string, target: Partial<Pick<Volume, "node" | "datastoreId">>): void {
    const place = target.node ?? target.datastoreId ?? "";
    copyVolume(this.#proxmox, this.#disk(marker), { ...target, marker: `${marker} at ${place}` });
  }

  /** As `zfs rename` after a copy. */
  public copyAs(marker: string, suffix: string): void {
    const disk = this.#disk(marker);
    const id = disk.id + suffix;
    const copy = { ...disk, id, key: id, marker: marker + suffix, attachedTo: null };
    this.#proxmox.add("volume", id, copy);
  }

  public lose(marker: string): void {
    this.#proxmox.objects("volume").remove(keyOf(this.#disk(marker)));
  }

  public attachedTo(vmId: number): readonly string[] {
    return disksOf(this.#proxmox, vmId)
      .flatMap(({ marker }) => marker ?? [])
      .toSorted();
  }

  /** The marker of the disk that an application has mounted; empty without one. */
  public readBy(app: string, vmId: number): string {
    const [id] = recordsOf(this.world)
      .mounts.entries()
      .flatMap(([, mounts]) => mounts[this.#volumes.get(app) ?? ""] ?? []);
    const atHome = disksOf(this.#proxmox, vmId).find((disk) => disk.id === id);
    return atHome?.marker ?? this.#hetznerMarkers.get(id ?? "") ?? "";
  }

  #disk(marker: string): Volume {
    const disk = this.#proxmox.all("volume").find((candidate) => candidate.marker === marker);
    if (disk === undefined) throw new Error(`no disk has the marker ${marker}`);
    return disk;
  }
}
