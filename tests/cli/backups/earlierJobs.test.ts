import { platform } from "../../../cli/backups/data/platform";
import { type JsonObject, objectsAt } from "../../../base/json";
import { objectsJob } from "../../../platform/backups/model/objects";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { closeFakes } from "../../support/fakeCluster";
import { BackupCluster, bucket, wiki } from "./cluster";

afterEach(closeFakes);

const batch = "/apis/batch/v1/namespaces/wiki";
const job = `${batch}/jobs/backup-1`;

/** Runs `hybrid app backup` beside a Job of the schedule, which ends at the third look at it. */
async function beside(pod: JsonObject) {
  const cluster = await BackupCluster.start({ apps: [wiki], backup: bucket });
  const { api } = cluster;
  const ownerReferences = [{ name: "backup", controller: true }];
  api.set(job, { metadata: { ownerReferences }, status: { active: 1 } });
  const labels = { "batch.kubernetes.io/job-name": "backup-1" };
  api.set("/api/v1/namespaces/wiki/pods/backup-1", { metadata: { labels } }, pod);
  let looks = 0;
  cluster.answer = ({ method, path }) => {
    if (method === "GET" && path === job && ++looks === 3) {
      api.set(job, { status: { active: 0, succeeded: 1 } });
      api.changes.push("the earlier Job ends");
    }
    return undefined;
  };
  const { code } = await cluster.hybrid("app backup wiki");
  const active = objectsAt(api.objects.get(`${batch}/cronjobs/backup`), "status", "active");
  const changes = api.changes.map((one) => one.replace(/-[\da-f]{8}$/, "-new"));
  return { code, changes, active };
}

it("waits for a backup that runs, and then holds back the schedule", async () => {
  const { code, changes, active } = await beside({
    spec: { nodeName: "home" },
    status: { phase: "Running" },
  });
  expect([code, ...changes.slice(0, 2)]).toEqual([
    0,
    "the earlier Job ends",
    "POST jobs/backup-new",
  ]);
  expect(active).toMatchObject([
    { kind: "Job", name: expect.stringMatching(/^backup-\w{8}$/) as string },
  ]);
});

it.each<[string, JsonObject]>([
  ["has found no node", {}],
  ["cannot pull the image of an earlier entry", { nodeName: "home" }],
])("deletes a Job whose pod %s", async (_, spec) => {
  const { code, changes } = await beside({ spec, status: { phase: "Pending" } });
  expect([code, ...changes.slice(0, 2)]).toEqual([
    0,
    "DELETE jobs/backup-1",
    "POST jobs/backup-new",
  ]);
});

it("a snapshot holds back its schedule, whose next Job would push its own out of the history", async () => {
  const cluster = await BackupCluster.start({ backup: bucket });
  const cronJob = `/apis/batch/v1/namespaces/${backupNamespace}/cronjobs/${objectsJob}`;
  cluster.api.set(cronJob, { spec: {} });
  const [holder] = await platform.find(cluster.context(), "objects");
  await holder?.backUp(() => undefined);
  expect(objectsAt(cluster.api.objects.get(cronJob), "status", "active")).toMatchObject([
    { kind: "Job", name: expect.stringMatching(/^objects-\w{8}$/) as string },
  ]);
});
