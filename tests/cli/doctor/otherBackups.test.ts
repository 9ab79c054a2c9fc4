import type { CheckContext } from "../../../cli/health/checks/check";
import { appBackups } from "../../../cli/health/doctor/appBackups";
import { extended } from "../../../cli/stack/context";
import { backupLabel } from "../../../platform/backups/components/names";
import { reportsPath } from "../../../platform/backups/model/reports";
import type { Json, JsonObject } from "../../../base/json";
import { closeFakes } from "../../support/fakeCluster";
import { ago } from "../../support/statusCluster";
import { BackupCluster, bucket } from "../backups/cluster";

afterEach(closeFakes);

const [today, old] = [ago(9 * 3_600), ago(225 * 3_600)];
const cronJobs = (namespace: string): string => `/apis/batch/v1/namespaces/${namespace}/cronjobs`;

const cronJob = (name: string, lastSuccessfulTime: string, labels: JsonObject = {}) => ({
  metadata: { name, labels, creationTimestamp: old },
  spec: { schedule: "13 3 * * *" },
  status: { lastSuccessfulTime },
});

async function findings(objects: Readonly<Record<string, JsonObject>>) {
  const cluster = await BackupCluster.start({ backup: bucket });
  for (const [path, object] of Object.entries(objects)) cluster.api.set(path, object);
  cluster.answer = ({ path }) =>
    path.endsWith("/log") ? "[1:00] 3 files 5 B, 0 errors\n" : undefined;
  const own = cluster.context();
  const context = extended(own, {
    administrator: () => Promise.resolve({ cluster: own.cluster }),
    state: {
      outputs: () => Promise.resolve({ kubeconfig: "" }),
      overview: () => Promise.resolve({ deployment: { resources: [] } }),
    },
  });
  const all = await appBackups.run(context as unknown as CheckContext);
  return all.map(({ outcome, subject, seen, fix = "" }) => [outcome, subject, seen, fix].join("|"));
}

const reports = (...all: readonly JsonObject[]) => ({
  data: Object.fromEntries(
    all.map((one, index): [string, Json] => [
      String(index),
      JSON.stringify({ kind: "volumes", namespace: "blog", ...one }),
    ]),
  ),
});

const ofClaims = (lastSuccess: string, ...all: readonly JsonObject[]) => ({
  [`${cronJobs("hybrid-backup")}/claims-home`]: cronJob("claims-home", lastSuccess),
  [reportsPath]: reports(...all),
});

it("finds nothing before the deployment", async () => {
  expect(await findings({})).toEqual([]);
});

it("names each claim whose backup has failed or is too old, but no deleted one", async () => {
  const objects = ofClaims(
    old,
    { name: "good", lastSuccess: today },
    { name: "full", error: "exceeded\u001b quota" },
    { name: "stale", lastSuccess: old },
    { name: "deleted", lastSuccess: old, isGone: true },
  );
  expect(await findings(objects)).toEqual([
    expect.stringMatching(/^problem\|blog\/full\|.* failed: exceeded[ -~]+\|hybrid backup blog$/),
    expect.stringMatching(/^problem\|blog\/stale\|.* 225.0 hours old\|hybrid backup blog$/),
  ]);
});

it("reports a job that has never written a report", async () => {
  expect(await findings(ofClaims(today))).toEqual([expect.stringMatching(/^ok\|claims-home\|/)]);
  expect(await findings(ofClaims(""))).toEqual([
    expect.stringMatching(/^problem\|claims-home\|no backup yet\|kubectl -n hybrid-backup /),
  ]);
});

it("reports the buckets of each owner", async () => {
  const ofBuckets = (owner: string, time: string) => ({
    [`${cronJobs("seaweedfs")}/backup-${owner}`]: cronJob(`backup-${owner}`, time, {
      "hybrid.cluster/backup-of": owner,
    }),
  });
  expect(await findings({ ...ofBuckets("wiki", today), ...ofBuckets("shop", old) })).toEqual([
    expect.stringMatching(/^ok\|buckets of wiki\|/),
    expect.stringMatching(/^problem\|buckets of shop\|.*\|hybrid backup shop$/),
  ]);
});

it("does not call a claim failed whose next backup is under way", async () => {
  const ownerReferences = [{ kind: "PersistentVolumeClaim", controller: true }];
  const pod = {
    metadata: { labels: backupLabel, ownerReferences },
    spec: { containers: [{ env: [{ name: "NAME", value: "media" }] }] },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  };
  const objects = ofClaims(old, { name: "media", error: "no data" }, { name: "b", error: "full" });
  expect(await findings({ ...objects, "/api/v1/namespaces/blog/pods/backup": pod })).toEqual([
    expect.stringMatching(/^ok\|blog\/media\|a backup is running/),
    expect.stringMatching(/^problem\|blog\/b\|/),
  ]);
});
