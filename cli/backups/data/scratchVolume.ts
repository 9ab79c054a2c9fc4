import { nodeAnnotation } from "../../../platform/backups/components/claims/search";
import { FixableError } from "../../../base/fixableError";
import { backupMark } from "../../../platform/backups/model/claimBackups";
import { objectAt } from "../../../base/json";
import type {
  Job,
  PersistentVolumeClaim,
  ResourceQuota,
  StorageClass,
} from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { allowanceManager, quotaKeys } from "../../../config/model/storage/allowanceQuota";
import { csiDrivers, siteOfClass } from "../../../config/model/storage/volumeClasses";
import { parseQuantity } from "../../../base/quantity";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { NotYet, Wait, WaitTimeoutError } from "../../base/wait";
import { Application } from "../../stack/cluster/application";
import { JobGoesOnError } from "../../stack/cluster/job";
import {
  annotationOf,
  claimNamesOf,
  nameOf,
  requestedSize,
  storageClassOf,
  uidOf,
} from "../../stack/cluster/objects";
import { disposableCopy, storageClassesPath } from "../../stack/cluster/storageClasses";
import { removeAndWait } from "../../stack/cluster/waits";
import { claimInUse, volumesOf } from "../leftovers/volumes";
import type { TestNeeds } from "./holder";
import { scratchClaim } from "./testRecord";

const gibibyte = 2 ** 30;
/** How long a driver may take to create a disk that it has begun. */
const creationSeconds = 120;

/** The number keeps it from ending like another class, which the API server would take it for. */
const scratchClassOf = ({ name }: Application): string => `hybrid-scratch-${name}-0`;

/** Deletes the claim, its disk, which the storage class would retain, and its own class if it has one. */
export async function removeScratchVolume(context: Application): Promise<void> {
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
  const jobs: readonly Job[] = await context.cluster.findAll(context.path("batch", "jobs"));
  for (const job of jobs) {
    if (claimNamesOf(job.spec?.template ?? {}).includes(scratchClaim))
      await context.removeJob(nameOf(job));
  }
  await removeAndWait(context, path, claimInUse);
  for (const disk of await disks()) await disk.delete();
  await context.cluster.remove(`${storageClassesPath}/${scratchClassOf(context)}`);
}

export interface ScratchRequest {
  /** The claim whose storage class it gets. */
  readonly like: string;
  /** The size of the files that the volume must hold. By default, it is as large as `like`. */
  readonly sizeBytes?: number | undefined;
  /** Replaces the class `shared`, whose volumes are the live NFS export. */
  readonly homeClass?: string | undefined;
}

async function diskFor(app: Application, { like, sizeBytes, homeClass }: ScratchRequest) {
  const path = app.path("core", `persistentvolumeclaims/${like}`);
  const claim: PersistentVolumeClaim = objectAt(await app.cluster.ask({ method: "GET", path }));
  const storageClass = storageClassOf(claim);
  const limit = parseQuantity(requestedSize(claim)) ?? gibibyte;
  if (storageClass !== sharedStorageClass) return { storageClass, limit };
  // The claim of an export does not state its size.
  return { storageClass: homeClass ?? "", limit: sizeBytes === undefined ? limit : Infinity };
}

/** For `Holder.testNeeds`. The scheduler checks the small request of restic. */
export async function scratchNeeds(app: Application, request: ScratchRequest): Promise<TestNeeds> {
  await removeScratchVolume(app);
  const { storageClass, limit } = await diskFor(app, request);
  // A volume that is a directory can hold more than its size.
  const most = siteOfClass(storageClass) ? limit : Infinity;
  const sizeBytes = Math.min(most, request.sizeBytes ?? limit);
  return { memoryMiB: 0, storageClass, sizeBytes, beside: `${app.name}/${request.like}` };
}

/** A copy of a class that an allowance or a quota limits, so that the test needs no room there. Otherwise the class itself. */
async function unlimitedClass(app: Application, name: string): Promise<string> {
  const { cluster } = app;
  const original: StorageClass | undefined = await cluster.find(`${storageClassesPath}/${name}`);
  if (original === undefined) return name;
  const quotas: readonly ResourceQuota[] = await cluster.list(app.path("core", "resourcequotas"));
  const isCounted = quotas.some(({ spec }) => quotaKeys(name).storage in (spec?.hard ?? {}));
  if (!isCounted && original.provisioner !== csiDrivers.vps) return name;
  const uid = uidOf((await cluster.find(`/api/v1/namespaces/${app.name}`)) ?? {});
  const owner = { apiVersion: "v1", kind: "Namespace", name: app.name, uid };
  const copy = disposableCopy(original, scratchClassOf(app), owner);
  return nameOf(await cluster.create(storageClassesPath, copy, allowanceManager));
}

async function createScratchClaim(app: Application, request: ScratchRequest): Promise<void> {
  const { storageClass, limit } = await diskFor(app, request);
  const { sizeBytes = Infinity } = request;
  // Small files need more room than their size.
  const sizeGiB = Math.ceil(Math.min(limit, 2 * sizeBytes + gibibyte) / gibibyte);
  const claim: PersistentVolumeClaim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: scratchClaim, annotations: { [backupMark]: "false" } },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: await unlimitedClass(app, storageClass),
      resources: { requests: { storage: `${sizeGiB}Gi` } },
    },
  };
  await app.cluster.create(app.path("core", "persistentvolumeclaims"), claim, allowanceManager);
}

/** Runs `work` with an empty claim. Afterwards its disk is gone, also after a failure or Ctrl-C, unless its Job goes on. */
export async function withScratchVolume(
  app: Application,
  request: ScratchRequest,
  work: (claim: string) => Promise<unknown>,
): Promise<void> {
  const { name, cluster, log } = app;
  const { signal: interruption } = new AbortController();
  const wait = new Wait(app.wait.clock, interruption, log);
  const uninterrupted = new Application({ cluster, wait, interruption }, name, log);
  await removeScratchVolume(uninterrupted);
  app.interruption.throwIfAborted();
  const [outcome] = await Promise.allSettled([
    createScratchClaim(app, request).then(() => work(scratchClaim)),
  ]);
  if (outcome.status === "rejected" && outcome.reason instanceof JobGoesOnError)
    throw outcome.reason;
  log("deleting the scratch volume …");
  await removeScratchVolume(uninterrupted).catch((error: unknown) => {
    throw new FixableError(
      `${name}: the disk of the claim ${scratchClaim} is not deleted: ${messageOf(error)}`,
      "the next test deletes it",
    );
  });
  if (outcome.status === "rejected") throw outcome.reason;
}
