import { setTimeout as sleep } from "node:timers/promises";
import { type Json, objectsAt, textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { parseQuantity } from "../../../config/quantity";
import { nameOf } from "../../stack/cluster/objects";
import type { PurgeContext } from "../leftovers/leftover";
import { volumesOf } from "../leftovers/volumes";
import { list, readObject, remove, waitUntilGone } from "../../stack/cluster/apiObjects";
import type { BackupContext, Log } from "./holder";

/** Always the same, so that the next test finds what a killed one has left. */
export const scratchClaim = "hybrid--backup-test";

const gibibyte = 2 ** 30;
/** How long a driver may take to create a disk that it has begun. */
const creationSeconds = 120;

const claimsPath = (namespace: string): string =>
  `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;

/** A killed test leaves its Job, whose pod keeps the claim even after its end. */
async function removeJobs(context: PurgeContext): Promise<void> {
  const jobs = `/apis/batch/v1/namespaces/${context.name}/jobs`;
  const mountsIt = (job: Json): boolean =>
    objectsAt(job, "spec", "template", "spec", "volumes").some(
      (volume) => textAt(volume, "persistentVolumeClaim", "claimName") === scratchClaim,
    );
  for (const job of (await list(context, jobs)).filter(mountsIt))
    await remove(context, `${jobs}/${nameOf(job)}`, { propagationPolicy: "Background" });
}

/** Deletes the claim and its disk, which the storage class would retain. */
async function removeScratchVolume(context: PurgeContext): Promise<void> {
  const path = `${claimsPath(context.name)}/${scratchClaim}`;
  const disks = () => volumesOf(context, context.name, (claim) => claim === scratchClaim);
  const node = "volume.kubernetes.io/selected-node";
  // A disk that is created after the deletion of its claim would stay.
  for (let second = 0; second < creationSeconds && (await disks()).length === 0; second += 1) {
    if (textAt(await readObject(context.cluster, path), "metadata", "annotations", node) === "")
      break;
    await sleep(1_000);
  }
  await removeJobs(context);
  await remove(context, path);
  await waitUntilGone(context, path, "a pod still uses it, perhaps on a node that is down");
  for (const disk of await disks()) await disk.delete();
}

export interface ScratchRequest {
  readonly namespace: string;
  /** The claim whose storage class it gets. */
  readonly like: string;
  /** Of the files that it must hold. By default, it is as large as `like`. */
  readonly sizeBytes?: number | undefined;
  readonly log: Log;
}

function claimLike(original: Json, sizeBytes = Infinity): Json {
  const limit = parseQuantity(textAt(original, "spec", "resources", "requests", "storage"));
  // Small files need more room than their size.
  const sizeGiB = Math.ceil(Math.min(limit ?? gibibyte, 2 * sizeBytes + gibibyte) / gibibyte);
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: scratchClaim, annotations: { "hybrid.cluster/backup": "false" } },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: textAt(original, "spec", "storageClassName"),
      resources: { requests: { storage: `${sizeGiB}Gi` } },
    },
  };
}

/** Runs `work` with an empty claim. Afterwards its disk is gone, also after a failure or Ctrl-C. */
export async function withScratchVolume(
  context: BackupContext,
  { namespace, like, sizeBytes, log }: ScratchRequest,
  work: (claim: string) => Promise<unknown>,
): Promise<void> {
  const { cluster } = context;
  const uninterrupted = { ...context, name: namespace, interruption: new AbortController().signal };
  const path = claimsPath(namespace);
  const original = await cluster.ask({ method: "GET", path: `${path}/${like}` });
  await removeScratchVolume(uninterrupted);
  context.interruption.throwIfAborted();
  try {
    await cluster.ask({ method: "POST", path, body: claimLike(original, sizeBytes) });
    await work(scratchClaim);
  } finally {
    log("deleting the scratch volume …");
    await removeScratchVolume(uninterrupted).catch((error: unknown) => {
      throw new Error(
        `${namespace}: the disk of the claim ${scratchClaim} is not deleted: ${messageOf(error)}. Fix: the next test deletes it`,
      );
    });
  }
}
