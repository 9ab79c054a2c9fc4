import { posix } from "node:path";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../base/json";
import {
  machineProvisioner,
  machineVolumesDirectory,
} from "../../config/model/storage/volumeClasses";
import { parseQuantity } from "../../base/quantity";
import { toStrings } from "../../base/values";
import { csiDriver, proxmoxDriver } from "../../simulation/csiDrivers";
import { changeDirectories } from "../../simulation/own/disks";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { hosts, hostsWithAccess } from "../../simulation/proxmox/home";
import { freeGiB } from "../../simulation/proxmox/volumes";
import type { Store } from "../../simulation/store";
import { orRefusal, VendorError } from "../../simulation/vendorError";
import type { ApiClient } from "./apiClient";
import { annotationOf, type ApiObject, referenceTo, uidOf } from "./apiObject";
import type { Controller } from "./controllers";

const storageApi = "storage.k8s.io/v1";
const options = { manager: "lab", takesOver: true };

const provisionedBy = "pv.kubernetes.io/provisioned-by";
const selectedNode = "volume.kubernetes.io/selected-node";
const zoneKey = "topology.kubernetes.io/zone";

/**
 * The nodes that can attach a volume. That of a CSI driver belongs to a region and zone, any other to a
 * node. One on a shared Proxmox datastore belongs to the hosts of the datastore, or to no zone if all have it.
 */
export function volumeTopology(
  storageClass: ApiObject,
  node: ApiObject,
  world?: Store,
): Readonly<Record<string, readonly string[]>> {
  const label = (key: string): string => textAt(node, "metadata", "labels", key);
  const own = (key: string): Record<string, readonly string[]> => ({ [key]: [label(key)] });
  const provisioner = textAt(storageClass, "provisioner");
  if (!provisioner.startsWith("csi.")) return own("kubernetes.io/hostname");
  const region = own("topology.kubernetes.io/region");
  if (world === undefined || !provisioner.startsWith("csi.proxmox."))
    return { ...region, ...own(zoneKey) };
  const datastore = textAt(storageClass, "parameters", "storage");
  const isEverywhere = hosts(world).every(({ datastores }) =>
    datastores.some(({ id, isShared }) => id === datastore && isShared),
  );
  return isEverywhere
    ? region
    : { ...region, [zoneKey]: hostsWithAccess(world, label(zoneKey), datastore) };
}

/** Creates the disk of a claim at its vendor. @returns its part of a PersistentVolume */
function diskFor(
  claim: ApiObject,
  storageClass: ApiObject,
  node: string,
  world: Store,
): JsonObject | undefined {
  const driver = textAt(storageClass, "provisioner");
  const model = csiDriver(world, driver);
  if (model === undefined) return undefined;
  const bytes = parseQuantity(valueAt(claim, "spec", "resources", "requests", "storage")) ?? 0;
  const sizeGiB = Math.max(model.leastGiB, Math.ceil(bytes / 2 ** 30));
  const datastore = textAt(storageClass, "parameters", "storage");
  const volumeHandle = model.create(`pvc-${uidOf(claim)}`, sizeGiB, node, datastore);
  return { capacity: { storage: `${sizeGiB}Gi` }, csi: { driver, volumeHandle, fsType: "ext4" } };
}

function volumeFor(
  claim: ApiObject,
  storageClass: ApiObject,
  node: ApiObject,
  world?: Store,
): ApiObject {
  const { name } = claim.metadata;
  const [namespace, uid] = [textAt(claim.metadata, "namespace"), textAt(claim.metadata, "uid")];
  const matchExpressions = Object.entries(volumeTopology(storageClass, node, world)).map(
    ([key, values]) => ({ key, operator: "In", values }),
  );
  const path =
    textAt(storageClass, "provisioner") === machineProvisioner
      ? `${machineVolumesDirectory}/pvc-${uid}_${namespace}_${name}`
      : `/var/mnt/${uid}`;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: {
      name: `pvc-${uid}`,
      annotations: { [provisionedBy]: textAt(storageClass, "provisioner") },
    },
    spec: {
      capacity: objectAt(claim, "spec", "resources", "requests"),
      accessModes: valueAt(claim, "spec", "accessModes") ?? [],
      persistentVolumeReclaimPolicy: "Retain",
      storageClassName: storageClass.metadata.name,
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name, uid },
      ...((world && diskFor(claim, storageClass, node.metadata.name, world)) ?? {
        local: { path },
      }),
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

/** The node and the directory of a volume on an existing machine; undefined for any other volume. */
export function machineDirectoryOf(
  volume: ApiObject | undefined,
): { readonly node: string; readonly name: string } | undefined {
  const { dir, base } = posix.parse(textAt(volume, "spec", "local", "path"));
  if (dir !== machineVolumesDirectory) return undefined;
  const [term] = objectsAt(volume, "spec", "nodeAffinity", "required", "nodeSelectorTerms");
  const [node = ""] = toStrings(objectsAt(term, "matchExpressions")[0]?.["values"]);
  return { node, name: base };
}

/** Creates the volume of a claim whose pod the scheduler has assigned to a node. */
async function provision(
  client: ApiClient,
  claim: ApiObject,
  storageClasses: readonly ApiObject[],
  world?: Store,
): Promise<void> {
  const className = textAt(claim, "spec", "storageClassName");
  const storageClass = storageClasses.find(({ metadata }) => metadata.name === className);
  const name = annotationOf(claim, selectedNode);
  if (storageClass === undefined || name === "") return;
  if (textAt(claim, "status", "phase") !== "Pending" || textAt(claim, "spec", "volumeName")) return;
  const node = await client.get({ apiVersion: "v1", kind: "Node", name });
  if (node === undefined) return;
  const volume = orRefusal(() => volumeFor(claim, storageClass, node, world));
  if (volume instanceof VendorError) {
    // The scheduler then decides again.
    const annotations = { [selectedNode]: null };
    return client.patch(referenceTo(claim), { metadata: { annotations } });
  }
  const directory = machineDirectoryOf(volume);
  if (world && directory) changeDirectories(world, name, (names) => [...names, directory.name]);
  await client.apply(volume, options);
}

/** A driver deletes its released volumes that have the policy `Delete`. */
async function deleteReleased(client: ApiClient, world?: Store): Promise<void> {
  for (const volume of await client.list("v1", "PersistentVolume")) {
    if (annotationOf(volume, provisionedBy) === "") continue;
    if (textAt(volume, "spec", "persistentVolumeReclaimPolicy") !== "Delete") continue;
    // Kubernetes takes a local volume for its own, and cannot delete it.
    if (!["Released", "Failed"].includes(textAt(volume, "status", "phase"))) continue;
    const csi = objectAt(volume, "spec", "csi");
    const driver = world && csiDriver(world, textAt(csi, "driver"));
    if (orRefusal(() => driver?.remove(textAt(csi, "volumeHandle"))) instanceof VendorError)
      continue;
    const directory = machineDirectoryOf(volume);
    if (world && directory)
      changeDirectories(world, directory.node, (names) =>
        names.filter((name) => name !== directory.name),
      );
    await client.delete({ apiVersion: "v1", kind: "PersistentVolume", name: volume.metadata.name });
  }
}

/** The Proxmox driver publishes the free bytes of each host. Any other class has room. */
function roomsOf(
  storageClass: ApiObject,
  world?: Store,
): readonly (readonly [host: string, gib: number])[] {
  if (!world || storageClass["provisioner"] !== proxmoxDriver) return [["", 2 ** 20]];
  return hosts(world).flatMap(({ name, datastores }) =>
    datastores
      .filter(({ id }) => id === textAt(storageClass, "parameters", "storage"))
      .map((datastore) => [name, freeGiB(new ProxmoxCluster(world), name, datastore)] as const),
  );
}

/** The scheduler considers a class without a published capacity full. */
async function publishCapacity(
  client: ApiClient,
  storageClass: ApiObject,
  world?: Store,
): Promise<void> {
  const published = await client.list(storageApi, "CSIStorageCapacity");
  for (const [host, gib] of roomsOf(storageClass, world)) {
    const name = [storageClass.metadata.name, host.toLowerCase()].filter(Boolean).join(".");
    const bytes = Math.max(0, Math.floor(gib)) * 2 ** 30;
    const capacity = published.find(({ metadata }) => metadata.name === name)?.["capacity"];
    if (parseQuantity(capacity) === bytes) continue;
    const object = {
      apiVersion: storageApi,
      kind: "CSIStorageCapacity",
      metadata: { name, namespace: "kube-system" },
      storageClassName: storageClass.metadata.name,
      nodeTopology: host === "" ? {} : { matchLabels: { [zoneKey]: host } },
      capacity: `${bytes}`,
    };
    await client.apply(object, options);
  }
}

/**
 * Provisions volumes in place of the storage drivers.
 *
 * @param world has the vendors; without it, each volume is a local one
 */
export const volumes = (world?: Store): Controller => ({
  name: "storage drivers (simulated)",
  reconcile: async (client) => {
    const storageClasses = await client.list(storageApi, "StorageClass");
    for (const storageClass of storageClasses) await publishCapacity(client, storageClass, world);
    for (const claim of await client.list("v1", "PersistentVolumeClaim")) {
      await provision(client, claim, storageClasses, world);
    }
    await deleteReleased(client, world);
  },
});
