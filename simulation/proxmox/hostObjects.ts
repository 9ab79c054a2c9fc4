import type { ProxmoxCluster } from "./cluster";
import {
  canAccess,
  type ContentType,
  datastoreFor,
  getHost,
  type ProxmoxHost,
  proxmoxError,
} from "./home";
import type { PciMapping, StoredFile } from "./objects";
import { checkPrivileges } from "./permissions";

const isFile = (cluster: ProxmoxCluster, file: StoredFile, id: string, node = file.node): boolean =>
  file.id === id && canAccess(cluster.store, node, file);

/** The file with this id that a host can access; default: any host. */
export const findFile = (
  cluster: ProxmoxCluster,
  id: string,
  node?: string,
): StoredFile | undefined => cluster.all("file").find((file) => isFile(cluster, file, id, node));

/** Creates a file without downloading it. */
export const download = (cluster: ProxmoxCluster, request: Omit<StoredFile, "id">): StoredFile => {
  const { contentType, datastoreId, fileName, node } = request;
  const id = `${datastoreId}:${contentType}/${fileName}`;
  const check = (): void => {
    checkPrivileges(cluster, `/storage/${datastoreId}`, "Datastore.AllocateTemplate");
    checkPrivileges(cluster, "/", "Sys.Audit", "Sys.Modify");
    datastoreFor(getHost(cluster.store, node), datastoreId, contentType as ContentType);
  };
  return cluster.task("download_url", ["download", fileName, node], check, () => {
    if (findFile(cluster, id, node) !== undefined) {
      throw proxmoxError(500, `refusing to override existing file '${id}'`);
    }
    const isOnOtherHost = cluster.objects("file").get(id) !== undefined;
    return cluster.add("file", isOnOtherHost ? `${node}/${id}` : id, { id, ...request });
  });
};

/** Deletes a file, but no disks that were imported from it. */
export const deleteFile = (cluster: ProxmoxCluster, id: string, node?: string): void => {
  cluster.request("delete_file", () => {
    const files = cluster.objects("file");
    if (node !== undefined) getHost(cluster.store, node);
    const [key, file] =
      files.entries().find(([, candidate]) => isFile(cluster, candidate, id, node)) ?? [];
    if (key === undefined || file === undefined)
      throw proxmoxError(500, `file '${id}' does not exist`);
    const { datastoreId } = file;
    checkPrivileges(cluster, `/storage/${datastoreId}`, "Datastore.Allocate");
    files.remove(key);
  });
};

export const createMapping = (cluster: ProxmoxCluster, mapping: PciMapping): PciMapping =>
  cluster.request("create_mapping", () => {
    checkPrivileges(cluster, "/mapping/pci", "Mapping.Modify");
    return cluster.add("mapping", mapping.name, mapping);
  });

export const updateMapping = (cluster: ProxmoxCluster, mapping: PciMapping): void => {
  cluster.request("update_mapping", () => {
    checkPrivileges(cluster, "/mapping/pci", "Mapping.Modify");
    cluster.get("mapping", mapping.name);
    cluster.objects("mapping").put(mapping.name, mapping);
  });
};

export const deleteMapping = (cluster: ProxmoxCluster, name: string): void => {
  cluster.request("delete_mapping", () => {
    checkPrivileges(cluster, "/mapping/pci", "Mapping.Modify");
    cluster.objects("mapping").remove(name);
  });
};

/**
 * PCI address of a mapped device. Proxmox checks the mapping only when a VM starts.
 *
 * @throws VendorError if the mapping does not match the host's device
 */
export function deviceAddress(cluster: ProxmoxCluster, host: ProxmoxHost, name: string): string {
  const entry = cluster.get("mapping", name).maps.find(({ node }) => node === host.name);
  if (entry === undefined) throw proxmoxError(500, `PCI device mapping not found for '${name}'`);
  const device = host.pciDevices.find(({ path }) => path === entry.path);
  const invalid = "PCI device mapping invalid (hardware probably changed):";
  if (device === undefined) {
    throw proxmoxError(500, `${invalid} pci device '${entry.path}' not found`);
  }
  for (const key of ["id", "iommuGroup", "subsystemId"] as const) {
    if (entry[key] === device[key]) continue;
    const values = `${device[key]} != ${entry[key]}`;
    throw proxmoxError(500, `${invalid} '${key}' does not match for '${name}' (${values})`);
  }
  return entry.path;
}
