import { setTimeout as sleep } from "node:timers/promises";
import { charts } from "../../../catalog";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Node, PersistentVolumeClaim, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { shareName } from "../../../config/model/storage/machineShares";
import { type Exports, machineSharesOf } from "../../../config/model/storage/shares";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../base/json";
import { machineStorageClass } from "../../../config/model/storage/volumeClasses";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { labelOf, nameOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";

/** The system disk of a node, or a volume that a pod mounts. */
export interface DiskUse {
  /** Of a volume. */
  readonly namespace?: string;
  readonly name: string;
  /** The machine whose partition the volume shares. The figures are those of that partition. */
  readonly machine?: string;
  /** The name of a share on a machine. The figures are those of its file system. */
  readonly share?: string;
  readonly usedBytes: number;
  /** Without the blocks that are reserved for root. */
  readonly sizeBytes: number;
}

/** A node may just have failed. */
const answerSeconds = 4;

/** A request that a node answers, such as for a log. It is not repeated. */
export const askNode = (
  api: ClusterReader,
  path: string,
  query: Record<string, string>,
): Promise<string> =>
  (api.impatient ?? api).askText({ method: "GET", path, query, seconds: answerSeconds });

export const shareOf = ({ usedBytes, sizeBytes }: DiskUse): number => usedBytes / sizeBytes;

export const isFull = (disk: DiskUse): boolean => shareOf(disk) > 0.99;

const keyOf = ({ namespace = "", name }: DiskUse): string => `${namespace}/${name}`;

/** @param stats of a file system, as in the kubelet's summary */
function useOf(stats: Json | undefined, name: string, namespace?: string): readonly DiskUse[] {
  const usedBytes = numberAt(stats, "usedBytes");
  const sizeBytes = usedBytes + numberAt(stats, "availableBytes");
  return sizeBytes > 0 ? [{ ...(namespace && { namespace }), name, usedBytes, sizeBytes }] : [];
}

/** Asks the kubelet of each ready node, which needs the right `nodes/proxy`. One that does not answer is left out. */
export async function readDisks(
  api: Pick<ClusterReader, "ask" | "impatient">,
  nodes: readonly Node[],
  claims: readonly PersistentVolumeClaim[] = [],
): Promise<readonly DiskUse[]> {
  const onMachines = new Set(
    claims
      .filter((claim) => claim.spec?.storageClassName === machineStorageClass)
      .map(qualifiedName),
  );
  const ofNode = async (name: string): Promise<readonly DiskUse[]> => {
    const path = `/api/v1/nodes/${name}/proxy/stats/summary`;
    const summary = await Promise.race([
      (api.impatient ?? api).ask({ method: "GET", path, seconds: answerSeconds }).catch(() => null),
      sleep(answerSeconds * 1_000, null, { ref: false }),
    ]);
    const volumes = objectsAt(summary, "pods")
      .flatMap((pod) => objectsAt(pod, "volume"))
      .filter((stats) => "pvcRef" in stats)
      .flatMap((stats) =>
        useOf(stats, textAt(stats, "pvcRef", "name"), textAt(stats, "pvcRef", "namespace")),
      )
      .map((disk) => (onMachines.has(keyOf(disk)) ? { ...disk, machine: name } : disk));
    return [...useOf(valueAt(summary, "node", "fs"), name), ...volumes];
  };
  const all = (await Promise.all(nodes.filter(isReady).map(nameOf).map(ofNode))).flat();
  // Several pods can mount one volume.
  const byKey = new Map(all.map((disk) => [keyOf(disk), disk]));
  return [...byKey.values()].toSorted((a, b) => keyOf(a).localeCompare(keyOf(b)));
}

/** Reads the last line of each pod that links a share. A share without an answer is left out. */
export async function readShares(
  api: ClusterReader,
  pods: readonly Pod[],
  exports: Exports,
): Promise<readonly DiskUse[]> {
  const { namespace } = charts.localPath;
  const links = pods.filter((pod) => namespaceOf(pod) === namespace && isReady(pod));
  const all = machineSharesOf(exports).map(async (share) => {
    const name = savedClaimName(share);
    const link = links.find((pod) => labelOf(pod, "app.kubernetes.io/name") === name);
    if (link === undefined) return [];
    const path = `/api/v1/namespaces/${namespace}/pods/${nameOf(link)}/log`;
    const log = await Promise.race([
      askNode(api, path, { tailLines: "1" }).catch(() => ""),
      sleep(answerSeconds * 1_000, "", { ref: false }),
    ]);
    const [, used = 0, free = 0] = /(\d+) MiB used, (\d+) MiB free\n?$/.exec(log) ?? [];
    const stats = { usedBytes: Number(used) * 2 ** 20, availableBytes: Number(free) * 2 ** 20 };
    return useOf(stats, name, namespace).map((disk) => ({ ...disk, share: shareName(share) }));
  });
  return (await Promise.all(all)).flat();
}

/** The disks with one entry for all volumes of a machine. */
export const withPartitions = (disks: readonly DiskUse[]): readonly DiskUse[] =>
  disks.filter(
    ({ machine }, index) =>
      machine === undefined || disks.findIndex((disk) => disk.machine === machine) === index,
  );
