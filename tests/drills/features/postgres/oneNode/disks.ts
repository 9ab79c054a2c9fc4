import { chownSync, mkdirSync, rmSync, statfsSync, statSync } from "node:fs";
import path from "node:path";
import { run } from "../../../grounds/daemons/command";
import type { Context } from "../../../grounds/realNode/pods/podDrill";
import { nodesDirectory } from "../../../grounds/realNode/node";
import { storageClass } from "../../../grounds/realNode/volumes";
import { namespace, recoveryName } from "../../../../../platform/features/postgres/databases";
import { reserveFile } from "../../../../../platform/features/postgres/reserve";

/** By cluster: the file system of Talos's user volumes, and that of Proxmox volumes. */
const formats = {
  postgres: ["mkfs.xfs", "-K"],
  "photos-db": ["mkfs.ext4", "-m0", "-Enodiscard"],
} as const;

export type ClusterName = keyof typeof formats;
export const clusters = Object.keys(formats) as readonly ClusterName[];

/** The first restore of the shared cluster replays more WAL than Barman has memory, and a volume without a disk counts as memory. */
const disks = { ...formats, [recoveryName({ name: "postgres" })]: formats.postgres };

const mebibyte = 2 ** 20;
const onNode = (cluster: string): string => `/var/mnt/${cluster}`;

const pathOf = ({ stage }: Context, cluster: string, file = ""): string =>
  path.join(stage.nodes[0].directory, onNode(cluster), file);

const volumeOf = (cluster: string) => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: cluster },
  spec: {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "10Gi" },
    storageClassName: storageClass.metadata.name,
    claimRef: { namespace, name: `${cluster}-1` },
    local: { path: onNode(cluster) },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "Exists" }] },
        ],
      },
    },
  },
});

/** Gives each cluster a small file system. Its loop device ends with the drill's namespaces. */
export async function addDisks(context: Context): Promise<void> {
  const [node] = context.stage.nodes;
  // A node sees only the mounts that it boots with.
  await node.kill();
  for (const [cluster, [mkfs, ...flags]] of Object.entries(disks)) {
    const [file, directory] = [
      path.join(nodesDirectory, `${cluster}.img`),
      pathOf(context, cluster),
    ];
    // Blocks that a pod allocates would count as its memory.
    await run("fallocate", ["-l", "1536M", file]);
    await run(mkfs, [...flags, file]);
    mkdirSync(directory, { recursive: true });
    await run("mount", ["-o", "loop", file, directory]);
    rmSync(path.join(directory, "lost+found"), { recursive: true, force: true });
    chownSync(directory, node.rootId, node.rootId);
  }
  await node.start();
  await context.stage.apply(Object.keys(disks).map(volumeOf));
}

export function freeMiB(context: Context, cluster: ClusterName): number {
  const { bavail, bsize } = statfsSync(pathOf(context, cluster));
  return Math.floor((bavail * bsize) / mebibyte);
}

/** The blocks that the reserve holds, whatever its size says. */
export function reserveMiB(context: Context, cluster: ClusterName): number {
  const file = pathOf(context, cluster, path.basename(reserveFile));
  return Math.round(((statSync(file, { throwIfNoEntry: false })?.blocks ?? 0) * 512) / mebibyte);
}

/** Adds other data, such as that of Vault, until only so much is free. */
export async function leaveFree(
  context: Context,
  cluster: ClusterName,
  leftMiB: number,
): Promise<void> {
  const file = pathOf(context, cluster, "other");
  const { rootId } = context.stage.nodes[0];
  await run("fallocate", ["-l", `${freeMiB(context, cluster) - leftMiB}M`, file]);
  chownSync(file, rootId, rootId);
}

export function removeOtherData(context: Context, cluster: ClusterName): void {
  rmSync(pathOf(context, cluster, "other"));
}
