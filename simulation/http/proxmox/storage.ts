import { canAccess, getHost, proxmoxError } from "../../proxmox/home";
import { deleteFile, download } from "../../proxmox/hostObjects";
import { checkPrivileges } from "../../proxmox/permissions";
import { freeGiB, getVolume, keyOf } from "../../proxmox/volumes";
import type { Routes } from "../request";
import { type Call, task } from "./call";

const gib = 2 ** 30;
/** Of each download. No URL is contacted. */
const fileBytes = 200 * 2 ** 20;

function contentOf({ cluster, sent }: Call, host: string, datastore: string): readonly object[] {
  return [...cluster.all("volume"), ...cluster.all("file")]
    .filter((stored) => stored.datastoreId === datastore && canAccess(cluster.store, host, stored))
    .map((stored) =>
      "fileName" in stored
        ? { volid: stored.id, content: stored.contentType, format: "qcow2", size: fileBytes }
        : {
            volid: stored.id,
            content: "images",
            format: "raw",
            size: stored.sizeGiB * gib,
            vmid: stored.ownerVmId,
          },
    )
    .filter(({ content }) => (sent["content"] ?? content) === content);
}

function deleteDisk({ cluster }: Call, host: string, datastore: string, id: string): void {
  checkPrivileges(cluster, `/storage/${datastore}`, "Datastore.Allocate");
  cluster.request("delete_volume", () => {
    const volume = getVolume(cluster, id, host);
    if (volume.attachedTo !== null)
      throw proxmoxError(500, `zfs error: cannot destroy '${id}': dataset is busy`);
    cluster.objects("volume").remove(keyOf(volume));
  });
}

/** A path can name a volume with or without its datastore. */
const volumeId = (datastore: string, name: string): string =>
  name.includes(":") ? name : `${datastore}:${name}`;

export const storageRoutes: Routes<Call> = {
  "GET nodes/*/storage": ({ cluster }, host) =>
    getHost(cluster.store, host).datastores.map(({ id, type, contents, isShared, sizeGiB }) => ({
      storage: id,
      type,
      content: contents.join(","),
      active: 1,
      shared: isShared ? 1 : 0,
      avail: freeGiB(cluster, host, { id, sizeGiB }) * gib,
      used: (sizeGiB - freeGiB(cluster, host, { id, sizeGiB })) * gib,
    })),
  "GET nodes/*/storage/*/content": contentOf,
  "GET nodes/*/storage/*/content/*": ({ cluster }, host, datastore, name) => ({
    format: "raw",
    size: getVolume(cluster, volumeId(datastore, name), host).sizeGiB * gib,
  }),
  "DELETE nodes/*/storage/*/content/*": (call, host, datastore, name) => {
    const id = volumeId(datastore, name);
    const upid = task(call.cluster, host, "imgdel", () => {
      if (/:(import|iso)\//.test(id)) deleteFile(call.cluster, id, host);
      else deleteDisk(call, host, datastore, id);
    });
    return "delay" in call.sent ? null : upid;
  },
  "GET nodes/*/query-url-metadata": ({ cluster, sent: { url = "" } }) => {
    checkPrivileges(cluster, "/", "Sys.Audit", "Sys.Modify");
    return { filename: url.split("/").at(-1), size: fileBytes };
  },
  "POST nodes/*/storage/*/download-url": ({ cluster, sent }, node, datastoreId) => {
    const { content: contentType = "", filename: fileName = "", url = "" } = sent;
    return task(cluster, node, "download", () =>
      download(cluster, { node, datastoreId, contentType, fileName, url }),
    );
  },
};
