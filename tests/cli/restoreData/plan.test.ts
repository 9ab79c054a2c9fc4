import type { BucketContext, Loss } from "../../../cli/backups/loss/loss";
import { manifestOf } from "../../../cli/backups/loss/manifest";
import type { Recovery } from "../../../cli/backups/loss/record";
import { programObject } from "../../../cli/commands/restore/data/deployer";
import { planRecovery } from "../../../cli/commands/restore/data/plan";
import { disksAfter, withUnfinished } from "../../../cli/commands/restore/data/secondLoss";
import { isDeferred } from "../../../cli/commands/restore/data/stages";
import { isOfTenantsKind } from "../../../cli/commands/restore/data/tenantObjects";
import { partTitle, recoveryText } from "../../../cli/commands/restore/data/text";
import { nameOf, qualifiedName } from "../../../cli/stack/cluster/objects";
import { extended } from "../../../cli/stack/context";
import { backupMark, databaseLabel } from "../../../config/backups/claims";
import { type JsonObject, objectAt, textAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
import { exampleInput } from "../../support/examples";
import { fakeContext, ran } from "../../support/runHybrid";

const [night, morning] = ["2026-11-21T03:13:00.000Z", "2026-11-21T09:00:00.000Z"];

const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.0.0",
  user: 1_000,
  volumes: { "/data": 1, "/cache": 1 },
  skipBackup: ["/cache"],
  database: "postgres",
  bucket: true,
};

function settingsWith(apps: readonly object[]): Settings {
  const backup = { bucket: "backups", endpoint: "https://s3.example.net/", prefix: "old" };
  const tenants = [{ name: "alice", memoryGiB: 1, storageGiB: 10 }];
  const { settings, problems } = validate(
    { ...exampleInput("one-vm"), backup, apps, tenants },
    features,
  );
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const files: Readonly<Record<string, string>> = {
  "vault/2026-11-20T02-47-00Z.snap": morning,
  "vault/2026-11-21T02-47-00Z.snap": night,
  "vault/2999-01-01T00-00-00Z.snap": night,
  "postgres/postgres-pg18/base/1/data.tar.gz": night,
  "postgres/postgres-pg18/wals/1/2.gz": morning,
  ...Object.fromEntries(
    ["wiki", "wiki.buckets", "tenant-alice", "blog"].map((name) => [
      `volumes/_repositories/${name}/snapshots/1`,
      night,
    ]),
  ),
};

const bucketWithout = (missing = /^$/, code = 0): BucketContext =>
  extended(fakeContext(), {
    directory: ".",
    stack: "mine",
    settings: settingsWith([wiki]),
    identity: undefined,
    interruption: new AbortController().signal,
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
    run: (_command: string, args: readonly string[]) => {
      const folder = (args[1] ?? "").replace("store:backups/old/", "").replace(/\/?$/, "/");
      const listed = Object.entries(files)
        .filter(([name]) => name.startsWith(folder) && !missing.test(name))
        .map(([name, time]) => ({ Path: name.slice(folder.length), ModTime: time, Size: 1 }));
      return ran({ code, stdout: JSON.stringify(listed), stderr: "timeout" });
    },
  });

function claim(id: string, metadata: JsonObject = {}): JsonObject {
  const [namespace = "", name = ""] = id.split("/");
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name, ...metadata },
    spec: { volumeName: `pvc-${name}` },
    status: { phase: "Bound" },
  };
}

const ofApp = { annotations: { [backupMark]: "application" } };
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

const lossOf = (lost: RegExp, isNewCluster: boolean): Loss => ({
  isNewCluster,
  storage: { namespaces: [], databases: [], claims, backup: { id: "objects", time: morning } },
  lostClaims: claims.map(qualifiedName).filter((name) => lost.test(name)),
  volumes: claims
    .filter((one) => isNewCluster && !lost.test(qualifiedName(one)))
    .map((one) => ({ spec: { claimRef: objectAt(one, "metadata") } })),
});

const everything = lossOf(/./, true);

const partsOf = ({ waiting }: Recovery): Readonly<Record<string, string>> =>
  Object.fromEntries(
    waiting.map(({ name, parts, stores }) => [
      name,
      [...stores, ...parts.map((part) => partTitle(part) + (part.survives ? " back" : ""))].join(
        ", ",
      ),
    ]),
  );

describe("the plan of the data", () => {
  it("restores every part after the loss of everything, and lists what has opted out", async () => {
    const recovery = await planRecovery(bucketWithout(), everything);
    expect(partsOf(recovery)).toEqual({
      wiki: "postgres, volumes, bucket, database",
      "tenant-alice": "Kubernetes objects, volume files, database db-shop",
      blog: "volume content",
    });
    expect(recovery.withoutBackup).toEqual(["volume cache of wiki", "volume cache of blog"]);
    expect(recoveryText(recovery)).toMatch(/wiki +database +2026-11-21 03:13 UTC/);
    expect(recoveryText(recovery)).toMatch(/PostgreSQL of wiki +2026-11-21 09:00 UTC/);
  });

  it.each([
    [undefined, "2026-11-21T02-47-00Z.snap"],
    ["2026-11-20T12:00:00Z", "2026-11-20T02-47-00Z.snap"],
  ])("takes the snapshot of Vault by its name until %s, and none of the future", async (at, id) => {
    const { stores } = await planRecovery(bucketWithout(), { ...everything, at });
    expect(stores[0]?.backup?.id).toBe(id);
  });

  it("sets a surviving database and bucket back to the lost volumes, and leaves Vault to its replicas", async () => {
    const recovery = await planRecovery(bucketWithout(), lossOf(/^wiki|openbao-1/, false));
    expect(partsOf(recovery)).toEqual({ wiki: "volumes, bucket back, database back" });
    expect(recovery.stores).toEqual([]);
  });

  it("restores nothing into surviving disks, and keeps their database at its end", async () => {
    const recovery = await planRecovery(bucketWithout(), lossOf(/^(vault|databases)/, true));
    expect(partsOf(recovery)).toEqual({ wiki: "postgres", "tenant-alice": "Kubernetes objects" });
    expect(recovery.adopted.map(({ object }) => nameOf(object))).toEqual(["db-shop-1"]);
  });

  it("does not set a database back behind a surviving volume", async () => {
    expect(partsOf(await planRecovery(bucketWithout(), lossOf(/^seaweedfs/, false)))).toEqual({
      wiki: "bucket",
    });
  });

  it("holds the backup job of a bucket while its application waits, and none without a bucket", async () => {
    const { waiting } = await planRecovery(bucketWithout(), everything);
    expect(Object.fromEntries(waiting.map(({ name, jobs }) => [name, jobs]))).toEqual({
      wiki: ["seaweedfs/backup-wiki"],
      "tenant-alice": [],
      blog: [],
    });
  });

  it("restores the volumes of an application after a destruction without a list of claims", async () => {
    const storage = { namespaces: [], databases: [], claims: [] };
    const loss = { isNewCluster: true, storage, lostClaims: [], volumes: [] };
    expect(partsOf(await planRecovery(bucketWithout(), loss))).toEqual({
      wiki: "postgres, volumes, bucket, database",
    });
  });

  it("lists data whose first backup has not run", async () => {
    const recovery = await planRecovery(bucketWithout(/base|wiki|vault/), everything);
    expect(partsOf(recovery)).not.toHaveProperty("wiki");
    expect(recovery.withoutBackup).toEqual(
      expect.arrayContaining(["Vault", "PostgreSQL of wiki", "volumes of wiki", "bucket of wiki"]),
    );
  });

  it("does not take a bucket that cannot be read for an empty one", async () => {
    await expect(planRecovery(bucketWithout(/^$/, 1), everything)).rejects.toThrow(
      "cannot be listed",
    );
  });

  it("leaves out an application that the new stack file lacks", async () => {
    const recovery = await planRecovery(bucketWithout(), everything, settingsWith([]));
    expect(Object.keys(partsOf(recovery))).toEqual(["tenant-alice", "blog"]);
    expect(recovery.withoutBackup).toContain("wiki: is not in the new stack file");
  });
});

describe("the stages of the program", () => {
  const stages = ["storage", "pods", "routes"] as const;

  it.each([
    ["hybrid:app:App", "CronJob", "held", "storage"],
    ["hybrid:app:App", "Deployment", "held", undefined],
    ["hybrid:app:App", "HTTPRoute", "held", undefined],
    ["hybrid:app:App", "Deployment", "other", "pods"],
    ["hybrid:app:App", "HTTPRoute", "other", "routes"],
    ["", "Release", "other", "pods"],
    ["hybrid:feature:harbor", "Release", "held", undefined],
    ["hybrid:feature:login", "HTTPRoute", "other", "storage"],
    ["hybrid:cluster:HybridCluster", "Release", "held", "storage"],
  ])(
    "creates below '%s' a %s of the namespace %s first in the stage %s",
    (parent, kind, namespace, first) => {
      const type = `kubernetes:v1:${kind}`;
      const inputs = kind === "Release" ? { namespace } : { metadata: { namespace } };
      const object = programObject(
        `urn:pulumi:mine::hybrid::${parent}$${type}::name`,
        type,
        inputs,
      );
      expect(stages.find((stage) => !isDeferred(object, stage, ["held"]))).toBe(first);
    },
  );
});

describe("a loss during a restore", () => {
  it("trusts no disk that was being filled, and looks for a rebound one by its old name", async () => {
    const loss = lossOf(/^wiki/, true);
    const volumes = [
      { metadata: { name: "pvc-old" }, spec: { claimRef: { namespace: "blog", name: "content" } } },
    ];
    const earlier = await planRecovery(bucketWithout(), { ...loss, volumes });
    const fates = disksAfter(earlier, [claim("wiki/data"), claim("blog/content")], (asked) => ({
      lostClaims: [],
      volumes: asked,
    }));
    expect(fates.lostClaims).toContain("wiki/data");
    expect(fates.volumes.map((one) => textAt(one, "spec", "volumeName"))).toEqual(["pvc-old"]);
  });

  it("keeps what still waits, adds the new loss, and drops what is back", async () => {
    const recovery = await planRecovery(bucketWithout(), lossOf(/^(wiki|blog)/, false));
    const waiting = recovery.waiting.filter(({ name }) => name === "blog");
    const next = await planRecovery(bucketWithout(), lossOf(/files$/, false));
    const joined = withUnfinished(next, { recovery, stores: [], waiting });
    expect(partsOf(joined)).toEqual({ blog: "volume content", "tenant-alice": "volume files" });
    expect(joined.claims.map(({ object }) => nameOf(object))).toEqual([
      "content",
      "cache",
      "files",
    ]);
  });
});

it.each([
  ["v1", "secrets", true],
  ["apps/v1", "deployments", true],
  ["apps/v1", "secrets", false],
  ["rbac.authorization.k8s.io/v1", "rolebindings", false],
  ["apps/v1/namespaces/kube-system/deployments/a?", "deployments", false],
])("restores of a tenant %s %s: %s", (apiVersion, resource, isRestored) => {
  const rules = [
    { apiGroups: [""], resources: ["secrets"] },
    { apiGroups: ["apps"], resources: ["deployments"] },
  ];
  const manifest = manifestOf(
    { apiVersion, metadata: { namespace: "tenant-alice", name: "a" } },
    resource,
  );
  expect(isOfTenantsKind(manifest, { rules })).toBe(isRestored);
});
