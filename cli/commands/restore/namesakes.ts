import { csiDrivers, datastoresByClass } from "../../../config/model/storage/volumeClasses";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { appsIn } from "../../../platform/apps/model/resolved";
import { homeRegion, locationOf } from "../../../config/model/nodes/labels";
import { proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import {
  machineProvisioner,
  machineStorageClass,
  machineVolumesDirectory,
  siteOfClass,
  volumesGiBOf,
} from "../../../config/model/storage/volumeClasses";
import type { Change } from "../../../config/problems/fix";
import type { Settings } from "../../../config/sections/settings";
import {
  nameOf,
  namespaceOf,
  requestedSize,
  storageClassOf,
  volumeNameOf,
} from "../../stack/cluster/objects";
import {
  handleOfDisk,
  isGeneratedName,
  provisionerAnnotation,
  volumeNameOfDisk,
} from "../../stack/vendors/diskIdentity";
import { directoryOf, hasVolume, machineOfClaim, type MachineView } from "./ownMachines";
import type { Views } from "./vendors";

/* The disks that are named after the volume of a claim. Each of them can be its disk, or an old copy. */

export interface Namesake {
  /** Gives it to the claim. */
  readonly volume: PersistentVolume;
  /** Whether the class of the claim creates its disks at this place, and all its other places are listed. */
  readonly isWhereClassPoints: boolean;
  /** Why no pod of the claim can mount it, with the fix. */
  readonly obstacle?: string | undefined;
  /** The edit of the stack file without which the driver may not attach it. */
  readonly change?: Change | undefined;
}

type VolumeSpec = NonNullable<PersistentVolume["spec"]>;

interface DiskSource {
  readonly storage: string;
  readonly provisioner: string;
  readonly source: Pick<VolumeSpec, "csi" | "local">;
  readonly topology: Readonly<Record<string, readonly string[]>>;
}

const regionKey = "topology.kubernetes.io/region";

/** Any other name was chosen by a person, and may be that of a foreign disk. */
export const isProvisioned = (claim: PersistentVolumeClaim): boolean =>
  isGeneratedName(volumeNameOf(claim));

const ofDriver = (
  csi: NonNullable<VolumeSpec["csi"]>,
): Pick<DiskSource, "provisioner" | "source"> => ({
  provisioner: csi.driver ?? "",
  source: { csi: { ...csi, fsType: "ext4" } },
});

function persistentVolume(
  claim: PersistentVolumeClaim,
  { storage, provisioner, source, topology }: DiskSource,
): PersistentVolume {
  const matchExpressions = Object.entries(topology).map(([key, values]) => ({
    key,
    operator: "In",
    values,
  }));
  // Without it, the driver ignores the request of `hybrid app purge` to delete the disk.
  const annotations = { [provisionerAnnotation]: provisioner };
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: volumeNameOf(claim), annotations },
    spec: {
      capacity: { storage },
      accessModes: claim.spec?.accessModes ?? ["ReadWriteOnce"],
      volumeMode: (claim.spec?.volumeMode ?? "") || "Filesystem",
      persistentVolumeReclaimPolicy: "Retain",
      storageClassName: storageClassOf(claim),
      claimRef: { namespace: namespaceOf(claim), name: nameOf(claim) },
      ...source,
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

function onMachines(
  claim: PersistentVolumeClaim,
  { machines = [] }: Views,
  settings: Settings,
): Namesake[] {
  if (storageClassOf(claim) !== machineStorageClass) return [];
  const own = machineOfClaim(machines, claim);
  const isListed = ({ volumes }: MachineView): boolean => typeof volumes !== "string";
  // Without the machine of the claim, one that cannot list its directories may have the real one.
  const isAnywhere = own === undefined && machines.every(isListed);
  const { volumesOn } = appsIn(settings).find(({ name }) => name === namespaceOf(claim)) ?? {};
  const mayBeOwn = (view: MachineView): boolean =>
    own === undefined ? "cause" in view.answer && volumesGiBOf(view.node) > 0 : view === own;
  return machines
    .filter((view) => hasVolume(view, claim) && (isListed(view) || mayBeOwn(view)))
    .map(({ node: { name } }) => ({
      volume: persistentVolume(claim, {
        storage: requestedSize(claim),
        provisioner: machineProvisioner,
        source: { local: { path: `${machineVolumesDirectory}/${directoryOf(claim)}` } },
        topology: { "kubernetes.io/hostname": [name] },
      }),
      isWhereClassPoints: isAnywhere || name === own?.node.name,
      obstacle:
        (volumesOn ?? name) === name
          ? undefined
          : `${namespaceOf(claim)} runs on ${volumesOn}. Fix: set its 'node' to ${name}`,
    }));
}

function atHetzner(
  claim: PersistentVolumeClaim,
  { vps }: Views,
  { nodes, sites }: Settings,
): Namesake[] {
  return (vps?.volumes ?? [])
    .filter((disk) => volumeNameOfDisk(disk) === volumeNameOf(claim))
    .toSorted((first, second) => first.id - second.id)
    .map(({ id, size, location: { name: location } }) => {
      const hasServer = nodes.some(
        (node) => node.site === "vps" && locationOf(node, sites) === location,
      );
      return {
        volume: persistentVolume(claim, {
          storage: `${size}Gi`,
          ...ofDriver({ driver: csiDrivers.vps, volumeHandle: `${id}` }),
          // The driver's own label has the same value, but a node gets it only when the driver starts.
          topology: { [regionKey]: [location] },
        }),
        isWhereClassPoints: hasServer,
        obstacle: hasServer
          ? undefined
          : `no server is in ${location}. Fix: give a server this 'location'`,
      };
    });
}

/** The token of the driver has access only to the datastores of the stack file. */
function accessTo(datastore: string, { sites }: Settings): Change | undefined {
  const { proxmox } = sites.home;
  if (Object.values(datastoresByClass(proxmox)).includes(datastore)) return undefined;
  let key = datastore.toLowerCase().replaceAll(/[^a-z\d]+/g, "-");
  while (key in proxmox.moreVolumeDatastores) key += "-2";
  return { path: `sites.home.proxmox.moreVolumeDatastores.${key}`, value: datastore };
}

function atProxmox(claim: PersistentVolumeClaim, { home }: Views, settings: Settings): Namesake[] {
  const { disks = [], guests = [], unlisted = [] } = home ?? {};
  const named = disks.filter((disk) => volumeNameOfDisk(disk) === volumeNameOf(claim));
  // The stack may have no Proxmox settings.
  if (named.length === 0) return [];
  // A VM may have moved to another host.
  const hosts = [
    ...proxmoxHosts(settings),
    ...guests
      .filter(({ name }) => allNodes(settings).some((node) => node.name === name))
      .map(({ node }) => node),
  ];
  const ofClass = datastoresByClass(settings.sites.home.proxmox)[storageClassOf(claim)];
  // The real disk can be at a place of the class that is not listed.
  const mayHaveRival = unlisted.some(
    ({ host, datastore = ofClass }) => hosts.includes(host) && datastore === ofClass,
  );
  // Each host lists the disks of a shared datastore.
  return [...Map.groupBy(named, handleOfDisk)]
    .toSorted(([first], [second]) => first.localeCompare(second))
    .map(([volumeHandle, listings]) => {
      const [{ volid, size, isShared, host }] = listings as [(typeof listings)[number]];
      const datastore = volid.slice(0, volid.indexOf(":"));
      const hasVm = listings.some((listing) => hosts.includes(listing.host));
      const volumeAttributes = { storage: datastore, cache: "none", ssd: "true" };
      return {
        volume: persistentVolume(claim, {
          storage: `${Math.ceil(size / 2 ** 20)}Mi`,
          ...ofDriver({ driver: csiDrivers.home, volumeHandle, volumeAttributes }),
          topology: {
            [regionKey]: [homeRegion],
            ...(!isShared && { "topology.kubernetes.io/zone": [host] }),
          },
        }),
        isWhereClassPoints: hasVm && datastore === ofClass && (isShared || !mayHaveRival),
        obstacle: hasVm
          ? undefined
          : `no VM of the stack can attach it. Fix: give a VM its 'host', or copy the disk to ${hosts[0] ?? "the host of a VM"}`,
        change: accessTo(datastore, settings),
      };
    });
}

/** In an order that does not depend on that of the vendors' lists. */
export function namesakesOf(
  claim: PersistentVolumeClaim,
  views: Views,
  settings: Settings,
): readonly Namesake[] {
  if (!isProvisioned(claim)) return [];
  // A class of the owner can belong to either driver.
  const site = siteOfClass(storageClassOf(claim));
  return [
    ...onMachines(claim, views, settings),
    ...(site === "home" ? [] : atHetzner(claim, views, settings)),
    ...(site === "vps" ? [] : atProxmox(claim, views, settings)),
  ];
}
