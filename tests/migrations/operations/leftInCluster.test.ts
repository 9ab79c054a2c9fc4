import { Workloads } from "../../../cli/backups/data/workloads";
import { Application } from "../../../cli/stack/cluster/application";
import { copyMarkOf } from "../../../platform/apps/deployed/copyMark";
import { purposeOfDetaching } from "../../../migrations/operations/detachingCordon";
import { targetsOfUnmarkedJob } from "../../../migrations/operations/unmarkedRestore";
import { BackupCluster, bucket, wiki } from "../../cli/backups/cluster";
import { closeFakes } from "../../support/fakeCluster";

/* The tests of `hybrid app restore`, `hybrid app copy` and the cordons finish these operations. */

afterEach(closeFakes);

it("recognizes a restore of 0.4.0 by the suspended backups", async () => {
  const cluster = await BackupCluster.start({ appBackups: bucket, apps: [wiki] });
  const app = new Application(cluster.context(), "wiki", () => undefined);
  const workloads = new Workloads(app, { isApplication: true });
  expect(await workloads.isRunning()).toBe(true);
  cluster.api.set("/apis/batch/v1/namespaces/wiki/cronjobs/backup", { spec: { suspend: true } });
  expect(await workloads.isRunning()).toBe(false);
});

it("takes the claims of a Job of 0.4.0 for its targets, unless it is a nightly or a foreign one", () => {
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: "data" } }, { name: "tmp" }] };
  const template = { metadata: { labels: { "hybrid.cluster/volume-backup": "true" } }, spec };
  const metadata = { ownerReferences: [{ controller: true }] };
  const jobs = [
    { spec: { template } },
    { metadata, spec: { template } },
    { spec: { template: { spec } } },
  ];
  expect(jobs.map(targetsOfUnmarkedJob)).toEqual([["data"], [], []]);
});

it.each([
  [{ replicas: 0 }, "hybrid-copy", { incomplete: "" }],
  [{ suspend: true }, "hybrid-copy", { incomplete: "" }],
  [{ replicas: 1 }, "hybrid-copy", undefined],
  [{ replicas: 0 }, "hybrid-copy-0a1b2c3d", undefined],
])("a workload with %j beside the pod %s has the mark %j", (spec, name, mark) => {
  expect(copyMarkOf({ spec }, [{ metadata: { name } }])).toEqual(mark);
});

it("gives the cordon of 0.7.0 its purpose", () => {
  const labels = { "hybrid.cluster/detaching": "true" };
  expect([{ metadata: { labels } }, {}].map(purposeOfDetaching)).toEqual([
    "attachments",
    undefined,
  ]);
});
