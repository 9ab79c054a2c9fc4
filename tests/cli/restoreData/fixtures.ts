import { createHash } from "node:crypto";
import type { BucketContext, Loss } from "../../../cli/backups/loss/loss";
import type { Recovery } from "../../../cli/backups/loss/record";
import { partTitle } from "../../../cli/backups/recovery/text";
import { qualifiedName } from "../../../cli/stack/cluster/objects";
import { extended, type StackContext } from "../../../cli/stack/context";
import { bucketPath } from "../../../platform/backups/components/buckets/scripts";
import { clientCredentials } from "../../../platform/backups/components/credentials";
import { backupMark, databaseLabel } from "../../../platform/backups/model/claimBackups";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { type ArchiveFiles, baseFiles, segmentFile } from "../../support/barmanArchive";
import { exampleInput } from "../../support/examples";
import { fakeContext, ran } from "../../support/runHybrid";

/* A bucket and a loss for the plan of a restore. `tests/drills/tests/restorePlan.test.ts` has the real restic. */

export const [night, morning] = ["2026-11-21T03:13:00.000Z", "2026-11-21T09:00:00.000Z"];

export const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.0.0",
  user: 1_000,
  volumes: { "/data": 1, "/cache": 1 },
  skipBackup: ["/cache"],
  database: "postgres",
  bucket: true,
};

export function settingsWith(apps: readonly object[], more: object = {}): Settings {
  const backup = { bucket: "backups", endpoint: "https://s3.example.net/", prefix: "old" };
  const tenants = [{ name: "alice", memoryGiB: 1, storageGiB: 10 }];
  const { settings, problems } = validate(
    { ...exampleInput("one-vm"), backup, apps, tenants, ...more },
    features,
  );
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** As `restic snapshots --json` prints it. */
export const snapshot = (
  hostname: string,
  path: string,
  time = night,
  more: JsonObject = {},
): JsonObject => ({
  id: createHash("sha256")
    .update(hostname + path + time)
    .digest("hex"),
  time,
  hostname,
  paths: [path],
  summary: { total_bytes_processed: 2 ** 20 },
  ...more,
});

export const ofVolumes = (time = night, more: JsonObject = {}): JsonObject =>
  snapshot("app", "/volumes", time, more);
export const ofBucket = (name: string, time = night): JsonObject =>
  snapshot("bucket", bucketPath(name), time);

type Repositories = Readonly<Record<string, readonly JsonObject[]>>;

const usual: Repositories = {
  "_repositories/wiki": [ofVolumes()],
  "_repositories/wiki.buckets": [ofBucket("app-wiki")],
  "_repositories/tenant-alice": [
    snapshot("claim", "/volumes/files"),
    snapshot("database", "/db-shop.dump"),
  ],
  "_repositories/blog": [snapshot("claim", "/volumes/content")],
};

/** Its commits are at 02:50, at 06:00 and in the morning. */
export const archive: ArchiveFiles = {
  ...baseFiles("2026-11-21T02:41:00Z", 2),
  ...segmentFile(2, ["2026-11-21T02:50:00Z"]),
  ...segmentFile(3, ["2026-11-21T06:00:00Z"]),
  ...segmentFile(4, [morning]),
};

export interface BucketChoice {
  /** Of each cluster of PostgreSQL. */
  readonly archive?: ArchiveFiles;
  readonly settings?: Settings;
  /** By their folders. They replace the usual ones of the same name. */
  readonly repositories?: Repositories;
  /** The files that the bucket lacks. */
  readonly missing?: RegExp;
  /** The exit code of rclone. */
  readonly code?: number;
  /** The repositories that restic cannot open. */
  readonly unreadable?: RegExp;
}

/** Each snapshot of an application has only the volume `data`. */
export function bucketWith(choice: BucketChoice = {}): BucketContext {
  const { settings = settingsWith([wiki]), missing = /^$/, code = 0, unreadable = /^$/ } = choice;
  const repositories = { ...usual, ...choice.repositories };
  const archives = new Map<string, Buffer>(
    ["postgres", "wiki-db"].flatMap((cluster) =>
      Object.entries(choice.archive ?? archive).map(
        ([name, bytes]) => [`postgres/${cluster}-pg18/${name}`, bytes] as const,
      ),
    ),
  );
  const files: readonly (readonly [string, string])[] = [
    ["vault/2026-11-20T02-47-00Z.snap", morning],
    ["vault/2026-11-21T02-47-00Z.snap", night],
    ["vault/2999-01-01T00-00-00Z.snap", night],
    ...[...archives.keys()].map((name) => [name, morning] as const),
    ...Object.entries(repositories).flatMap(([name, all]) =>
      all.map((one) => [`volumes/${name}/snapshots/${textAt(one, "id")}`, morning] as const),
    ),
  ];
  const run: StackContext["run"] = (program, [verb, place = ""], { variables = {} } = {}) => {
    if (program === "restic") {
      const folder =
        variables["RESTIC_REPOSITORY"]?.replace(/^rclone:store:backups\/(old\/)?volumes\//, "") ??
        "";
      const [, name] = folder.split("/");
      const password = name === undefined ? "old" : clientCredentials("key", name).password;
      if (unreadable.test(folder) || variables["RESTIC_PASSWORD"] !== password)
        return ran({ code: 1, stderr: "Fatal: unable to open config file: 500" });
      return ran({
        stdout: verb === "ls" ? "/volumes\n/volumes/data\n" : JSON.stringify(repositories[folder]),
      });
    }
    const folder = place.replace(/^store:backups\/(old\/)?/, "").replace(/\/?$/, "/");
    const bytes = archives.get(folder.slice(0, -1));
    if (bytes) return ran({}).then((result) => ({ ...result, bytes }));
    const listed = files
      .filter(([name]) => name.startsWith(folder) && !missing.test(name))
      .map(([name, time]) => ({ Path: name.slice(folder.length), ModTime: time, Size: 1 }))
      .filter(({ Path }) => !Path.startsWith("_"));
    return ran({ code, stdout: JSON.stringify(listed), stderr: "timeout" });
  };
  return extended(fakeContext(), {
    settings,
    identity: undefined,
    archiveKey: undefined,
    repositoryKeys: { key: "key", oldPassword: "old" },
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
    run,
  });
}

export function claim(id: string, metadata: JsonObject = {}): JsonObject {
  const [namespace = "", name = ""] = id.split("/");
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name, ...metadata },
    spec: { volumeName: `pvc-${name}` },
    status: { phase: "Bound" },
  };
}

export const ofApp = { annotations: { [backupMark]: "application" } };
const ofCluster = (name: string): JsonObject => ({ labels: { [databaseLabel]: name } });
const claims = [
  claim("vault/data-openbao-0"),
  claim("vault/data-openbao-1"),
  claim("databases/postgres-1", ofCluster("postgres")),
  claim("seaweedfs/seaweedfs"),
  claim("wiki/data", ofApp),
  claim("wiki/cache", ofApp),
  claim("tenant-alice/files"),
  claim("tenant-alice/db-shop-1", ofCluster("db-shop")),
  claim("blog/content"),
  claim("blog/cache", { labels: { [backupMark]: "false" } }),
];

export const lossOf = (lost: RegExp, isNewCluster: boolean): Loss => ({
  isNewCluster,
  storage: { namespaces: [], databases: [], claims, backup: { id: "objects", time: morning } },
  lostClaims: claims.map(qualifiedName).filter((name) => lost.test(name)),
  volumes: claims
    .filter((one) => isNewCluster && !lost.test(qualifiedName(one)))
    .map((one) => ({ spec: { claimRef: objectAt(one, "metadata") } })),
});

export const everything = lossOf(/./, true);

export const partsOf = ({ waiting }: Recovery): Readonly<Record<string, string>> =>
  Object.fromEntries(
    waiting.map(({ name, parts, stores }) => [
      name,
      [...stores, ...parts.map((part) => partTitle(part) + (part.survives ? " back" : ""))].join(
        ", ",
      ),
    ]),
  );
