import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../../base/fixableError";
import type { Node, StorageClass } from "../../../../base/kubernetes/kinds/builtIn";
import { proxmoxHosts } from "../../../../config/model/nodes/proxmoxHosts";
import { topologyOf } from "../../../../config/model/nodes/topology";
import { siteOfClass } from "../../../../config/model/storage/volumeClasses";
import type { TestNeeds } from "../../../backups/data/holder";
import { sizeText } from "../../../base/terminal/amounts";
import { mayRunOn, shortages } from "../../../health/pods/podFit";
import { readDisks } from "../../../health/status/disks";
import {
  isActive,
  nameOf,
  nodeNameOf,
  qualifiedName,
  storageClassOf,
} from "../../../stack/cluster/objects";
import type { StackContext } from "../../../stack/context";

type Context = Pick<StackContext, "cluster" | "settings" | "proxmox">;

/** The share of a disk that stays free for the live data. */
const reserve = 0.1;

/** The usable bytes of each place that the scratch volume can get. */
async function freeBytes(
  { cluster, settings, proxmox }: Context,
  { storageClass, beside }: TestNeeds,
): Promise<readonly number[]> {
  // A volume of Hetzner shares no disk with the live data.
  if (siteOfClass(storageClass) === "vps") return [Infinity];
  if (siteOfClass(storageClass) === "home") {
    const found: StorageClass | undefined = await cluster.find(
      `/apis/storage.k8s.io/v1/storageclasses/${storageClass}`,
    );
    const datastore = found?.parameters?.["storage"] ?? "";
    const all = await Promise.all(proxmoxHosts(settings).map((host) => proxmox.datastores(host)));
    return all
      .flat()
      .filter(({ storage, active }) => active && storage === datastore)
      .map(({ avail, used }) => avail - reserve * (avail + used));
  }
  // A kubelet reports the whole partition for a volume that is a directory.
  const claims = (await cluster.list("/api/v1/persistentvolumeclaims"))
    .filter((claim) => storageClassOf(claim) === storageClass)
    .map(qualifiedName);
  const places = beside !== undefined && claims.includes(beside) ? [beside] : claims;
  return (await readDisks(cluster, await cluster.list("/api/v1/nodes")))
    .filter(({ namespace, name }) =>
      storageClass ? places.includes(`${namespace ?? ""}/${name}`) : namespace === undefined,
    )
    .map(({ sizeBytes, usedBytes }) => (1 - reserve) * sizeBytes - usedBytes);
}

async function hasMemory({ cluster, settings }: Context, needs: TestNeeds): Promise<boolean> {
  if (needs.memoryMiB === 0) return true;
  const pod = {
    spec: { containers: [{ resources: { requests: { memory: `${needs.memoryMiB}Mi` } } }] },
  };
  const pods = (await cluster.list("/api/v1/pods")).filter(isActive);
  const quorum = topologyOf(settings).quorum.map(({ name }) => name);
  const fits = (node: Node): boolean => {
    const isEligible =
      needs.storageClass === "local-path"
        ? quorum.includes(nameOf(node))
        : mayRunOn(pod, node, [], []);
    const neighbors = pods.filter((running) => nodeNameOf(running) === nameOf(node));
    return isEligible && !shortages(pod, node, neighbors).includes("memory");
  };
  return (await cluster.list("/api/v1/nodes")).filter(isReady).some(fits);
}

export async function isKnownToFit(context: Context, needs: TestNeeds): Promise<boolean> {
  const free = await freeBytes(context, needs).catch(() => []);
  return free.length > 0 && Math.min(...free) >= needs.sizeBytes;
}

/** @returns what is unknown @throws Error if the room is known to be too small */
export async function requireRoom(context: Context, needs: TestNeeds): Promise<readonly string[]> {
  const memory = `${needs.memoryMiB} MiB of memory`;
  const disk = `${sizeText(needs.sizeBytes)} on ${needs.storageClass || "the system disks"}`;
  const fits = await hasMemory(context, needs).catch(() => undefined);
  if (fits === false)
    throw new FixableError(
      `the test needs ${memory}, which no node has free`,
      "stop an application during the test, or enlarge a node",
    );
  const free = await freeBytes(context, needs).catch(() => []);
  if (Math.min(...free) < needs.sizeBytes)
    throw new FixableError(
      `the test needs ${disk}, got ${sizeText(Math.max(0, Math.min(...free)))} above a reserve of ${100 * reserve} %`,
      "free or add space there",
    );
  return [...(fits ? [] : [memory]), ...(free.length > 0 ? [] : [disk])];
}
