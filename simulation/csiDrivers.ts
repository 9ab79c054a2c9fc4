import { type Json, type JsonObject, textAt } from "../base/json";
import { homeRegion } from "../config/model/nodes/labels";
import { HetznerCloud } from "./hetzner/cloud";
import * as volumes from "./hetzner/volumes";
import { ProxmoxCluster } from "./proxmox/cluster";
import { datastoreFor, getHost } from "./proxmox/home";
import * as disks from "./proxmox/vmDisks";
import { detach, disksOf, findVolume } from "./proxmox/volumes";
import type { Store } from "./store";
import { VendorError } from "./vendorError";

/** A model of a vendor's CSI driver. Each call can be repeated. @throws VendorError */
export interface CsiDriver {
  readonly leastGiB: number;
  /** @returns the volume handle */
  readonly create: (name: string, sizeGiB: number, node: string, datastore: string) => string;
  readonly remove: (handle: string) => void;
  /** @returns the `attachmentMetadata` of the VolumeAttachment */
  readonly attach: (handle: string, node: string) => JsonObject;
  readonly detach: (handle: string, node: string) => void;
  /** The vendor's ID of the disk that a node finds by this metadata. */
  readonly diskAt: (node: string, metadata: Json) => string | undefined;
}

function missing(node: string): never {
  throw new VendorError(`the machine of ${node} is not found`);
}

function hetzner(cloud: HetznerCloud): CsiDriver {
  const device = "/dev/disk/by-id/scsi-0HC_Volume_";
  const serverOf = (node: string) => cloud.all("server").find(({ name }) => name === node);
  const isAt = (handle: string, node: string): boolean =>
    cloud.find("volume", Number(handle))?.serverId === (serverOf(node)?.id ?? 0);
  return {
    leastGiB: 10,
    create: (name, sizeGb, node) => {
      const { location } = serverOf(node) ?? missing(node);
      const existing = cloud.all("volume").find((volume) => volume.name === name);
      return `${(existing ?? volumes.createVolume(cloud, { name, sizeGb, location })).id}`;
    },
    remove: (handle) => {
      if (cloud.find("volume", Number(handle))) volumes.deleteVolume(cloud, Number(handle));
    },
    attach: (handle, node) => {
      const { id } = serverOf(node) ?? missing(node);
      if (!isAt(handle, node)) volumes.attachVolume(cloud, Number(handle), id);
      return { devicePath: device + handle };
    },
    detach: (handle, node) => {
      if (isAt(handle, node)) volumes.detachVolume(cloud, Number(handle));
    },
    diskAt: (node, metadata) => {
      const handle = textAt(metadata, "devicePath").slice(device.length);
      return isAt(handle, node) ? handle : undefined;
    },
  };
}

/** It names a device by its SCSI slot, whichever disk is there. */
function proxmox(cluster: ProxmoxCluster): CsiDriver {
  const idOf = (handle: string): string => handle.split("/").slice(2).join(":");
  const hostOf = (handle: string): string | undefined => handle.split("/")[1];
  const vmOf = (node: string) => cluster.all("vm").find(({ config }) => config.name === node);
  const at = (node: string) => disksOf(cluster, vmOf(node)?.vmId ?? 0);
  const held = (handle: string, node: string) => at(node).find(({ id }) => id === idOf(handle));
  return {
    leastGiB: 1,
    create: (name, sizeGiB, node, datastoreId) => {
      const { node: host } = vmOf(node) ?? missing(node);
      const { isShared } = datastoreFor(getHost(cluster.store, host), datastoreId, "images");
      const { id } =
        findVolume(cluster, `${datastoreId}:vm-${disks.csiVmId}-${name}`, host) ??
        disks.createKubernetesVolume(cluster, { name, sizeGiB, datastoreId, node: host });
      return [homeRegion, isShared ? "" : host, id.replace(":", "/")].join("/");
    },
    remove: (handle) => {
      const [id, host] = [idOf(handle), hostOf(handle)];
      if (findVolume(cluster, id, host)) disks.deleteVolume(cluster, id, host);
    },
    attach: (handle, node) => {
      const { vmId } = vmOf(node) ?? missing(node);
      const { attachedTo } = held(handle, node) ?? disks.attachVolume(cluster, idOf(handle), vmId);
      return { lun: attachedTo?.slot.replace("scsi", "") ?? "" };
    },
    detach: (handle, node) => {
      cluster.store.transaction(() => {
        if (held(handle, node)) detach(cluster, idOf(handle), vmOf(node)?.vmId);
      });
    },
    diskAt: (node, metadata) =>
      at(node).find(({ attachedTo }) => attachedTo?.slot === `scsi${textAt(metadata, "lun")}`)?.id,
  };
}

export const hetznerDriver = "csi.hetzner.cloud";
export const proxmoxDriver = "csi.proxmox.sinextra.dev";

/** Undefined for any other driver. */
export function csiDriver(world: Store, name: string): CsiDriver | undefined {
  if (name === hetznerDriver) return hetzner(new HetznerCloud(world));
  return name === proxmoxDriver ? proxmox(new ProxmoxCluster(world)) : undefined;
}
