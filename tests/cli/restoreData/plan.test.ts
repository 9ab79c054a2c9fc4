import { manifestOf } from "../../../cli/backups/loss/manifest";
import { programObject } from "../../../cli/commands/restore/data/deployer";
import { planRecovery } from "../../../cli/backups/recovery/plan";
import { disksAfter, withUnfinished } from "../../../cli/commands/restore/data/secondLoss";
import { isDeferred } from "../../../cli/commands/restore/data/stages";
import { isOfTenantsKind } from "../../../cli/commands/restore/data/tenantObjects";
import { recoveryText } from "../../../cli/backups/recovery/text";
import { nameOf } from "../../../cli/stack/cluster/objects";
import { objectsAt, textAt } from "../../../base/json";
import { bucketWith, claim, everything, lossOf, partsOf, settingsWith } from "./fixtures";

describe("the plan of the data", () => {
  it("restores every part after the loss of everything, and lists what has opted out", async () => {
    const recovery = await planRecovery(bucketWith(), everything);
    expect(partsOf(recovery)).toEqual({
      wiki: "postgres, volumes, bucket app-wiki",
      "tenant-alice": "Kubernetes objects, volume files, database db-shop",
      blog: "volume content",
    });
    expect(recovery.withoutBackup).toEqual(["volume cache of wiki", "volume cache of blog"]);
    expect(recoveryText(recovery)).toMatch(/wiki +volumes +2026-11-21 03:13 UTC/);
    expect(recoveryText(recovery)).toMatch(/PostgreSQL of wiki +2026-11-21 09:00 UTC/);
  });

  it.each([
    [undefined, "2026-11-21T02-47-00Z.snap"],
    ["2026-11-20T12:00:00Z", "2026-11-20T02-47-00Z.snap"],
  ])("takes the snapshot of Vault by its name until %s, and none of the future", async (at, id) => {
    const { stores } = await planRecovery(bucketWith({ missing: /^volumes/ }), {
      ...everything,
      at,
    });
    expect(stores[0]?.backup?.id).toBe(id);
  });

  it("leaves a surviving bucket as it is, and Vault to its replicas", async () => {
    const recovery = await planRecovery(bucketWith(), lossOf(/^wiki|openbao-1/, false));
    expect(partsOf(recovery)).toEqual({ wiki: "volumes" });
    expect(recovery.stores).toEqual([]);
  });

  it("restores nothing into surviving disks, and keeps their database at its end", async () => {
    const recovery = await planRecovery(bucketWith(), lossOf(/^(vault|databases)/, true));
    expect(partsOf(recovery)).toEqual({ wiki: "postgres", "tenant-alice": "Kubernetes objects" });
    expect(recovery.adopted.map(({ object }) => nameOf(object))).toEqual(["db-shop-1"]);
  });

  it("does not set a database back behind a surviving volume", async () => {
    expect(partsOf(await planRecovery(bucketWith(), lossOf(/^seaweedfs/, false)))).toEqual({
      wiki: "bucket app-wiki",
    });
  });

  it("holds the backup job of a bucket while its application waits, and none without a bucket", async () => {
    const { waiting } = await planRecovery(bucketWith(), everything);
    expect(Object.fromEntries(waiting.map(({ name, jobs }) => [name, jobs]))).toEqual({
      wiki: ["seaweedfs/backup-wiki"],
      "tenant-alice": [],
      blog: [],
    });
  });

  it("restores the volumes of an application after a destruction without a list of claims", async () => {
    const storage = { namespaces: [], databases: [], claims: [] };
    const loss = { isNewCluster: true, storage, lostClaims: [], volumes: [] };
    expect(partsOf(await planRecovery(bucketWith(), loss))).toEqual({
      wiki: "postgres, volumes, bucket app-wiki",
    });
  });

  it("lists data whose first backup has not run", async () => {
    const recovery = await planRecovery(bucketWith({ missing: /base|wiki|vault/ }), everything);
    expect(partsOf(recovery)).not.toHaveProperty("wiki");
    expect(recovery.withoutBackup).toEqual(
      expect.arrayContaining(["Vault", "PostgreSQL of wiki", "volumes of wiki", "bucket of wiki"]),
    );
  });

  it("does not take a bucket that cannot be read for an empty one", async () => {
    await expect(planRecovery(bucketWith({ code: 1 }), everything)).rejects.toThrow(
      "cannot be listed",
    );
  });

  it("leaves out an application that the new stack file lacks", async () => {
    const recovery = await planRecovery(bucketWith(), everything, { target: settingsWith([]) });
    expect(Object.keys(partsOf(recovery))).toEqual(["tenant-alice", "blog"]);
    expect(recovery.leftOut).toContain("wiki: is not in the new stack file");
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
    const earlier = await planRecovery(bucketWith(), { ...loss, volumes });
    const fates = disksAfter(earlier, [claim("wiki/data"), claim("blog/content")], (asked) => ({
      lostClaims: [],
      volumes: objectsAt(asked),
    }));
    expect(fates.lostClaims).toContain("wiki/data");
    expect(fates.volumes.map((one) => textAt(one, "spec", "volumeName"))).toEqual(["pvc-old"]);
  });

  it("keeps the volumes that the first restore has not written", async () => {
    const planned = await planRecovery(bucketWith(), lossOf(/^wiki/, false));
    const withClaims = (...claims: string[]) => ({
      ...planned,
      waiting: planned.waiting.map((one) => ({
        ...one,
        parts: [{ kind: "volumes" as const, time: "", claims }],
      })),
    });
    const recovery = withClaims("data", "photos");
    const joined = withUnfinished(withClaims("data"), {
      recovery,
      stores: [],
      waiting: recovery.waiting,
    });
    expect(joined.waiting[0]?.parts[0]?.claims).toEqual(["data", "photos"]);
  });

  it("keeps the volumes that are bound again, unless they are lost now", async () => {
    const next = await planRecovery(bucketWith(), lossOf(/files$/, false));
    const volumes = ["files", "other"].map((name) => ({
      spec: { claimRef: { namespace: "tenant-alice", name } },
    }));
    const joined = withUnfinished(next, {
      recovery: { ...next, volumes },
      stores: [],
      waiting: [],
    });
    expect(joined.volumes).toEqual([volumes[1]]);
  });

  it("keeps what still waits, adds the new loss, and drops what is back", async () => {
    const recovery = await planRecovery(bucketWith(), lossOf(/^(wiki|blog)/, false));
    const waiting = recovery.waiting.filter(({ name }) => name === "blog");
    const next = await planRecovery(bucketWith(), lossOf(/files$/, false));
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
