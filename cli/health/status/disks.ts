import { setTimeout as sleep } from "node:timers/promises";
import { isReady } from "../../../components/kubernetes/readiness";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../config/json";
import { machineStorageClass } from "../../../config/planning/volumeClasses";
import { nameOf, qualifiedName } from "../../stack/cluster/objects";
import type { ClusterReader } from "../pods/podReport";

/** The system disk of a node, or a volume that a pod mounts. */
export interface DiskUse {
  /** Of a volume. */
  readonly namespace?: string;
  readonly name: string;
  /** The machine whose partition the volume shares. The figures are those of that partition. */
  readonly machine?: string;
  readonly usedBytes: number;
  /** Without the blocks that are reserved for root. */
  readonly sizeBytes: number;
}

/** A node may just have failed. */
const answerSeconds = 4;

export const shareOf = ({ usedBytes, sizeBytes }: DiskUse): number => usedBytes / sizeBytes;

function useOf(stats: Json | undefined, name: string, namespace?: string): readonly DiskUse[] {
  const usedBytes = numberAt(stats, "usedBytes");
  const sizeBytes = usedBytes + numberAt(stats, "availableBytes");
  return sizeBytes > 0 ? [{ ...(namespace && { namespace }), name, usedBytes, sizeBytes }] : [];
}

/** Asks the kubelet of each ready node, which needs the right `nodes/proxy`. One that does not answer is left out. */
export async function readDisks(
  api: Pick<ClusterReader, "ask" | "impatient">,
  nodes: readonly Json[],
  claims: readonly Json[] = [],
): Promise<readonly DiskUse[]> {
  const onMachines = new Set(
    claims
      .filter((one) => textAt(one, "spec", "storageClassName") === machineStorageClass)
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
      .filter((one) => "pvcRef" in one)
      .flatMap((one) =>
        useOf(one, textAt(one, "pvcRef", "name"), textAt(one, "pvcRef", "namespace")),
      )
      .map((one) =>
        onMachines.has(`${one.namespace ?? ""}/${one.name}`) ? { ...one, machine: name } : one,
      );
    return [...useOf(valueAt(summary, "node", "fs"), name), ...volumes];
  };
  const all = (await Promise.all(nodes.filter(isReady).map(nameOf).map(ofNode))).flat();
  // Several pods can mount one volume.
  const byName = new Map(all.map((one) => [`${one.namespace ?? ""}/${one.name}`, one]));
  return [...byName].toSorted(([a], [b]) => a.localeCompare(b)).map(([, one]) => one);
}

/** The disks with one entry for all volumes of a machine. */
export const withPartitions = (disks: readonly DiskUse[]): readonly DiskUse[] =>
  disks.filter(
    ({ machine }, index) =>
      machine === undefined || disks.findIndex((one) => one.machine === machine) === index,
  );
