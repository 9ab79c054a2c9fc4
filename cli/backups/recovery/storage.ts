import { backupFolder } from "../../../config/model/backups/destination";
import { objectsSuffix, storagePaths } from "../../../config/model/backups/objects";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../config/base/json";
import type { StateResource } from "../../../config/base/pulumi/state";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import {
  isTemporaryCluster,
  namespace as databaseNamespace,
} from "../../../features/postgres/databases";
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
  uidOf,
} from "../../stack/cluster/objects";
import { outputsOf } from "../../stack/state/resources";

/** The objects of a backup by the path of their list. */
export type SavedObjects = ReadonlyMap<string, readonly JsonObject[]>;

/** The items of a built-in kind do not state it. */
const itemsOf = (answer: Json | undefined): readonly JsonObject[] =>
  objectsAt(answer, "items").map((item) => ({
    apiVersion: textAt(answer, "apiVersion"),
    kind: textAt(answer, "kind").replace(/List$/, ""),
    ...item,
  }));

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
const isTemporary = (object: JsonObject, cluster: string): boolean =>
  namespaceOf(object) === databaseNamespace && isTemporaryCluster(cluster);

function storageIn(objects: SavedObjects): ClusterStorage {
  const at = (path: string): readonly JsonObject[] =>
    (objects.get(path) ?? []).filter((one) => !isDeleted(one));
  return {
    namespaces: at(storagePaths.namespaces),
    claims: at(storagePaths.claims).filter(
      (claim) =>
        textAt(claim, "spec", "volumeName") !== "" &&
        nameOf(claim) !== scratchClaim &&
        !isTemporary(claim, clusterOf(claim)),
    ),
    databases: at(storagePaths.databases).filter((one) => !isTemporary(one, nameOf(one))),
  };
}

export async function liveStorage(cluster: Cluster): Promise<ClusterStorage> {
  const lists = Object.values(storagePaths).map(
    async (path) => [path, itemsOf(await cluster.find(path))] as const,
  );
  return storageIn(new Map(await Promise.all(lists)));
}

/** The program does not wait for their volumes. A driver names a disk by the UID of its claim. */
const claimsOfProgram = (resources: readonly StateResource[]): readonly JsonObject[] =>
  [
    ...remainsIn(resources).keptClaims,
    ...resources.filter(({ type }) => type === resourceType.claim).map(outputsOf),
  ].map((claim) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: objectAt(claim, "metadata"),
    spec: { volumeName: `pvc-${uidOf(claim)}`, ...objectAt(claim, "spec") },
    status: { phase: "Bound" },
  }));

/** The storage of a lost cluster, by the last backup of its objects and by its state. */
export async function formerStorage(
  context: BucketContext,
  resources: readonly StateResource[],
  at?: string,
): Promise<ClusterStorage> {
  const files = await timedFiles(context, backupFolder(context.settings, "objects"), objectsSuffix);
  const backup = lastUntil(files, at);
  const saved = storageIn(backup ? await savedObjects(context, backup.id) : new Map());
  const claims = [...claimsOfProgram(resources), ...saved.claims]
    .toSorted((one, other) => createdAt(one).localeCompare(createdAt(other)))
    .map((claim) => [qualifiedName(claim), claim] as const);
  return { ...saved, claims: [...new Map(claims).values()], backup };
}
