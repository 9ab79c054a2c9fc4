import { uniqueBy } from "../../../base/uniqueBy";
import { backupFolder } from "../../../config/model/backups/destination";
import { objectsSuffix, storagePaths } from "../../../platform/backups/model/objects";
import { type Json, type JsonObject, objectAt, objectsAt } from "../../../base/json";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { StateResource } from "../../../base/pulumi/state";
import {
  isTemporaryCluster,
  namespace as databaseNamespace,
} from "../../../platform/features/postgres/databases";
import { generatedVolumeName } from "../../stack/vendors/diskIdentity";
import { scratchClaim } from "../data/testRecord";
import { lastUntil, readSealed, timedFiles } from "../loss/files";
import { type BucketContext, clusterOf, type ClusterStorage } from "../loss/loss";
import { remainsIn } from "../../stack/state/destruction";
import type { Cluster } from "../../stack/cluster/cluster";
import {
  createdAt,
  isDeleted,
  nameOf,
  namespaceOf,
  qualifiedName,
  volumeNameOf,
} from "../../stack/cluster/objects";
import { deployedClaims } from "../../stack/state/resources";

/** The objects of a backup by the path of their list. */
export type SavedObjects = ReadonlyMap<string, readonly JsonObject[]>;

/** The items of a built-in kind do not state it. */
function itemsOf(answer: Json | undefined): readonly JsonObject[] {
  const { apiVersion = "", kind = "" }: KubernetesObject = objectAt(answer);
  return objectsAt(answer, "items").map((item) => ({
    apiVersion,
    kind: kind.replace(/List$/, ""),
    ...item,
  }));
}

export async function savedObjects(context: BucketContext, file: string): Promise<SavedObjects> {
  const text = await readSealed(context, backupFolder(context.settings, "objects"), file);
  const lines = text.trimEnd().split("\n");
  return new Map(
    lines.flatMap((path, index) =>
      index % 2 === 0 ? [[path, itemsOf(JSON.parse(lines[index + 1] ?? "") as Json)] as const] : [],
    ),
  );
}

/** Of the PostgreSQL instance of a test or of a restore. */
const isTemporary = (object: KubernetesObject, cluster: string): boolean =>
  namespaceOf(object) === databaseNamespace && isTemporaryCluster(cluster);

function storageIn(objects: SavedObjects): ClusterStorage {
  const at = (path: string): readonly JsonObject[] =>
    (objects.get(path) ?? []).filter((object) => !isDeleted(object));
  return {
    namespaces: at(storagePaths.namespaces),
    claims: at(storagePaths.claims).filter(
      (claim) =>
        volumeNameOf(claim) !== "" &&
        nameOf(claim) !== scratchClaim &&
        !isTemporary(claim, clusterOf(claim)),
    ),
    databases: at(storagePaths.databases).filter(
      (database) => !isTemporary(database, nameOf(database)),
    ),
  };
}

export async function liveStorage(cluster: Cluster): Promise<ClusterStorage> {
  const lists = Object.values(storagePaths).map(
    async (path) => [path, itemsOf(await cluster.find(path))] as const,
  );
  return storageIn(new Map(await Promise.all(lists)));
}

/** The program does not wait for their volumes. A driver names a disk by the UID of its claim. */
function claimsOfProgram(resources: readonly StateResource[]): readonly PersistentVolumeClaim[] {
  const kept: readonly PersistentVolumeClaim[] = objectsAt(remainsIn(resources).keptClaims);
  return [...kept, ...deployedClaims(resources)].map((claim) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: claim.metadata ?? {},
    spec: { volumeName: generatedVolumeName(claim), ...claim.spec },
    status: { phase: "Bound" },
  }));
}

/** The storage of a lost cluster, by the last backup of its objects and by its state. */
export async function formerStorage(
  context: BucketContext,
  resources: readonly StateResource[],
  at?: string,
): Promise<ClusterStorage> {
  const files = await timedFiles(context, backupFolder(context.settings, "objects"), objectsSuffix);
  const backup = lastUntil(files, at);
  const saved = storageIn(backup ? await savedObjects(context, backup.id) : new Map());
  const claims = [...claimsOfProgram(resources), ...saved.claims].toSorted((a, b) =>
    createdAt(a).localeCompare(createdAt(b)),
  );
  return { ...saved, claims: uniqueBy(claims, qualifiedName), backup };
}
