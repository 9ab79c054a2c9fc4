import { nodeAnnotation } from "../../../components/backup/claims/search";
import { backupMark } from "../../../config/backups/claims";
import { type Json, objectAt, textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { parseQuantity } from "../../../config/quantity";
import { NotYet, Wait, WaitTimeoutError } from "../../base/wait";
import { Application } from "../../stack/cluster/application";
import { JobGoesOnError } from "../../stack/cluster/job";
import { annotationOf, claimNamesOf, nameOf } from "../../stack/cluster/objects";
import { removeAndWait } from "../../stack/cluster/waits";
import { claimInUse, volumesOf } from "../leftovers/volumes";

/** The name is always the same, so that the next test finds what a killed one has left. */
export const scratchClaim = "hybrid--backup-test";

const gibibyte = 2 ** 30;
/** How long a driver may take to create a disk that it has begun. */
const creationSeconds = 120;

/** Deletes the claim and its disk, which the storage class would retain. */
async function removeScratchVolume(context: Application): Promise<void> {
  const path = context.path("core", `persistentvolumeclaims/${scratchClaim}`);
  const disks = () => volumesOf(context, context.name, (claim) => claim === scratchClaim);
  // A disk that is created after the deletion of its claim would stay.
  const isBeingCreated = async (): Promise<boolean> =>
    (await disks()).length === 0 &&
    annotationOf(await context.cluster.find(path), nodeAnnotation) !== "";
  await context.wait
    .until(async () => (await isBeingCreated()) && new NotYet(), {
      what: "the disk of the scratch volume",
      seconds: creationSeconds,
    })
    .catch((error: unknown) => {
      if (!(error instanceof WaitTimeoutError)) throw error;
    });
  // A killed test leaves its Job, whose pod keeps the claim even after its end.
  for (const job of await context.cluster.findAll(context.path("batch", "jobs"))) {
    if (claimNamesOf(objectAt(job, "spec", "template")).includes(scratchClaim))
      await context.removeJob(nameOf(job));
  }
  await removeAndWait(context, path, claimInUse);
  for (const disk of await disks()) await disk.delete();
}

export interface ScratchRequest {
  /** The claim whose storage class it gets. */
  readonly like: string;
  /** The size of the files that the volume must hold. By default, it is as large as `like`. */
  readonly sizeBytes?: number | undefined;
}

function claimLike(original: Json, sizeBytes = Infinity): Json {
  const limit = parseQuantity(textAt(original, "spec", "resources", "requests", "storage"));
  // Small files need more room than their size.
  const sizeGiB = Math.ceil(Math.min(limit ?? gibibyte, 2 * sizeBytes + gibibyte) / gibibyte);
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: scratchClaim, annotations: { [backupMark]: "false" } },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: textAt(original, "spec", "storageClassName"),
      resources: { requests: { storage: `${sizeGiB}Gi` } },
    },
  };
}

/** Runs `work` with an empty claim. Afterwards its disk is gone, also after a failure or Ctrl-C, unless its Job goes on. */
export async function withScratchVolume(
  app: Application,
  { like, sizeBytes }: ScratchRequest,
  work: (claim: string) => Promise<unknown>,
): Promise<void> {
  const { name, cluster, log } = app;
  const { signal: interruption } = new AbortController();
  const wait = new Wait(app.wait.clock, interruption, log);
  const uninterrupted = new Application({ cluster, wait, interruption }, name, log);
  const path = app.path("core", "persistentvolumeclaims");
  const original = await cluster.ask({ method: "GET", path: `${path}/${like}` });
  await removeScratchVolume(uninterrupted);
  app.interruption.throwIfAborted();
  const [outcome] = await Promise.allSettled([
    cluster.create(path, claimLike(original, sizeBytes)).then(() => work(scratchClaim)),
  ]);
  if (outcome.status === "rejected" && outcome.reason instanceof JobGoesOnError)
    throw outcome.reason;
  log("deleting the scratch volume …");
  await removeScratchVolume(uninterrupted).catch((error: unknown) => {
    throw new Error(
      `${name}: the disk of the claim ${scratchClaim} is not deleted: ${messageOf(error)}. Fix: the next test deletes it`,
    );
  });
  if (outcome.status === "rejected") throw outcome.reason;
}
