import { bucketHolder } from "../../../cli/backups/data/bucketHolder";
import { claimHolder } from "../../../cli/backups/data/claims/claimHolder";
import { dumpHolder } from "../../../cli/backups/data/claims/dumpHolder";
import { ClaimJobs } from "../../../cli/backups/data/claims/jobs";
import type { Holder, RestoreRequest } from "../../../cli/backups/data/holder";
import { volumeHolder } from "../../../cli/backups/volumes/volumes";
import { isWriter, writesAnnotation } from "../../../cli/stack/cluster/writingJobs";
import { claimClientName } from "../../../platform/backups/components/claims/pods";
import { backupLabel } from "../../../platform/backups/components/names";
import { bucketJobName } from "../../../platform/backups/model/buckets";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { skipAnnotation, skipTag } from "../../../platform/backups/model/skipPatterns";
import { closeFakes } from "../../support/fakeCluster";
import { backupAt, BackupCluster, bucket, wiki } from "./cluster";

/* The Jobs that each kind of data starts for a restore. The drill `volumes` runs the scripts. */

afterEach(closeFakes);

const [core, batch] = ["/api/v1/namespaces/wiki", "/apis/batch/v1/namespaces/wiki"];
const snapshots = JSON.stringify([{ id: "a1", time: "2024-12-01", tags: ["user=0"] }]);
const kinds = ["volumes", "claim", "dump", "bucket"] as const;

async function holderOf(kind: (typeof kinds)[number]) {
  const cluster = await BackupCluster.start({ appBackups: bucket, apps: [wiki] });
  const { api } = cluster;
  const context = cluster.context();
  api.set(`${core}/secrets/${claimClientName}`, {});
  api.set(`${core}/persistentvolumeclaims/data`, {
    metadata: { uid: "1" },
    status: { phase: "Bound" },
  });
  api.set(`${core}/pods/user`, {
    metadata: { labels: { [databaseLabel]: "data" } },
    spec: {
      nodeName: "home-0",
      containers: [{ name: "postgres" }],
      volumes: [{ persistentVolumeClaim: { claimName: "data" } }],
    },
  });
  api.set(`${batch}/cronjobs/${bucketJobName("wiki")}`, {
    spec: objectAt(api.objects.get(`${batch}/cronjobs/restore`), "spec"),
  });
  const found = {
    kind: "volumes",
    namespace: "wiki",
    name: "data",
    site: "home",
    isBackedUp: true,
  } as const;
  const jobs = new ClaimJobs(context, found, { metadata: { labels: { [tenantLabel]: "wiki" } } });
  const holders: Readonly<Record<typeof kind, Holder>> = {
    volumes: volumeHolder(context, "wiki"),
    claim: claimHolder(jobs),
    dump: dumpHolder(jobs),
    bucket: bucketHolder(context, { owner: "wiki", bucket: "files", namespace: "wiki" }, true),
  };
  const created: JsonObject[] = [];
  cluster.run = () => snapshots;
  cluster.afterChange = ({ method, body }) => {
    if (method === "POST" && !JSON.stringify(body).includes("restic snapshots"))
      created.push(objectAt(body));
  };
  const restore = async (
    request: Partial<RestoreRequest>,
    restoreId?: string,
  ): Promise<readonly JsonObject[]> => {
    const prepared = await holders[kind].prepareRestore?.({
      backup: backupAt("a1", "01T03:13"),
      log: jest.fn(),
      ...request,
    });
    await prepared?.write(true, restoreId);
    return created.splice(0);
  };
  return { cluster, restore, holder: holders[kind] };
}

const names = (jobs: readonly JsonObject[]): readonly string[] =>
  jobs.map((job) => textAt(job, "metadata", "name"));

it.each(kinds)(
  "%s: is read first only over existing data, and a Job belongs to one restore",
  async (kind) => {
    const { restore } = await holderOf(kind);
    expect((await restore({})).map(isWriter)).toEqual([false, true]);
    const first = await restore({ isAfterLoss: true }, "one");
    expect(first.map(isWriter)).toEqual([true]);
    expect(names(await restore({ isAfterLoss: true }, "one"))).toEqual(names(first));
    expect(names(await restore({ isAfterLoss: true }, "two"))).not.toEqual(names(first));
  },
);

it.each(["volumes", "claim"] as const)(
  "%s: is verified beside its user, and a new disk gets another Job",
  async (kind) => {
    const { cluster, restore } = await holderOf(kind);
    const jobs = await restore({});
    expect(JSON.stringify(objectAt(jobs[0], "spec", "template", "spec", "affinity"))).toContain(
      "home-0",
    );
    cluster.api.set(`${core}/persistentvolumeclaims/data`, { metadata: { uid: "2" } });
    expect(names(await restore({}))[1]).not.toBe(names(jobs)[1]);
  },
);

it("writes a claim as the owner of its files after a backup that found none", async () => {
  const { cluster, restore } = await holderOf("claim");
  cluster.run = () =>
    JSON.stringify([
      { id: "a1", time: "2024-12-01", tags: ["user=1000", "group=100"] },
      { id: "a2", time: "2024-12-02", tags: ["size=1Gi"] },
    ]);
  const job = (await restore({ isAfterLoss: true })).find(isWriter);
  expect(objectAt(job, "spec", "template", "spec", "securityContext")).toMatchObject({
    runAsUser: 1_000,
    runAsGroup: 100,
  });
});

it.each([
  ["", "/films", "/films"],
  ["/films", "", "/films"],
  ["/series", "/films", "/films\n/series"],
  ["/a/films", "/*\n!/a", "/*\n!/a\n/a/films"],
  ["/*\n!/a\n!/b", "/*\n!/b\n!/c", "/*\n!/b"],
])(
  "neither saves nor replaces what a share left out then, %j, or today, %j",
  async (then, today, both) => {
    const { cluster, holder } = await holderOf("claim");
    cluster.api.set(`${core}/persistentvolumeclaims/data`, {
      metadata: { annotations: { [skipAnnotation]: today } },
    });
    const tags = ["user=0", skipTag + btoa(then)];
    cluster.run = () => JSON.stringify([{ id: "a1", time: "2024-12-01", tags }]);
    const prepared = await holder.prepareRestore?.({
      backup: backupAt("a1", "01T03:13"),
      log: jest.fn(),
    });
    const created: JsonObject[] = [];
    cluster.afterChange = ({ method, body }) => {
      if (method === "POST") created.push(objectAt(body));
    };
    await prepared?.compare?.();
    cluster.run = () => "snapshot 0123abcd saved";
    await prepared?.save();
    await prepared?.write(true);
    await prepared?.write(false);
    const skips = created.map((job) => {
      const [container] = objectsAt(job, "spec", "template", "spec", "containers");
      return textAt(
        objectsAt(container, "env").find(({ name }) => name === "SKIPS"),
        "value",
      );
    });
    expect(skips).toEqual([both, both, both, then]);
  },
);

it("replaces no object of a bucket after a loss", async () => {
  const [job] = await (await holderOf("bucket")).restore({ isAfterLoss: true });
  const [container] = objectsAt(job, "spec", "template", "spec", "containers");
  expect(objectsAt(container, "env")).toContainEqual({ name: "OVERWRITE", value: "never" });
});

it("ends the Jobs that write to its volume, also one of 0.4.0, and no other", async () => {
  const { cluster, restore } = await holderOf("volumes");
  const template = {
    metadata: { labels: backupLabel },
    spec: { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] },
  };
  for (const target of ["data", "other"])
    cluster.api.set(`${batch}/jobs/${target}`, {
      metadata: { annotations: { [writesAnnotation]: target } },
    });
  cluster.api.set(`${batch}/jobs/old`, { spec: { template } });
  cluster.api.set(`${batch}/jobs/nightly`, {
    metadata: { ownerReferences: [{ controller: true }] },
    spec: { template },
  });
  const [name] = names(await restore({ isAfterLoss: true }));
  expect(cluster.api.changes).toEqual([
    "DELETE jobs/data",
    "DELETE jobs/old",
    `POST jobs/${name}`,
    `DELETE jobs/${name}`,
  ]);
});
