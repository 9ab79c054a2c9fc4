import type { CheckContext, Finding } from "../../../cli/health/checks/check";
import { appBackups } from "../../../cli/health/doctor/appBackups";
import { copies } from "../../../cli/health/doctor/backups";
import { statusThrough } from "../../../cli/health/status/clusterStatus";
import { listPaths } from "../../../cli/health/status/snapshot";
import { platformJobs } from "../../../cli/backups/jobs";
import { backupLabel } from "../../../platform/backups/components/names";
import { type JsonObject, objectsAt } from "../../../base/json";
import { recordName, recordNamespace } from "../../../config/run/restoreRun";
import { root } from "../../../base/root";
import postgresChecks from "../../../platform/features/postgres/doctor";
import fc from "../../support/properties";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";
import { bucket, stackWith, wiki } from "../backups/cluster";

const [hour, day] = [3_600, 86_400];
const settings = stackWith({
  backup: bucket,
  postgres: {},
  apps: [{ ...wiki, database: "postgres" }],
});
const etcdJob = `${platformJobs.etcd.namespace}/${platformJobs.etcd.name}`;

const vaultJob = { kind: "CronJob", metadata: { namespace: "vault", name: "vault-snapshot" } };

/** A backup: its CronJob, the subject of the doctor, and how the status names its fault. */
const cronJobs = [
  ["wiki/backup", "wiki", "volumes of wiki"],
  ["seaweedfs/backup-wiki", "buckets of wiki", "bucket of wiki"],
  [etcdJob, "etcd in ", "backup of etcd"],
  [`hybrid-backup/${platformJobs.objects.name}`, "objects", "backup of objects"],
  ["hybrid-backup/maintenance", "verification", "check of the backups"],
  ["hybrid-backup/claims-home", "claims-home", "job claims-home"],
  ["databases/retention", "retention", "deletion of expired backups"],
] as const;
const subjects = [
  ...cronJobs.map(([, subject, cause]) => [subject, cause] as const),
  ["blog/files", "volumes files of blog"],
  ["base backups of postgres", "database of wiki"],
] as const;

/** In seconds before now. */
interface History {
  readonly success?: number | undefined;
  readonly failure?: number | undefined;
  readonly isRunning?: boolean;
}

const ownedBy = (kind: string, name: string): JsonObject => ({
  metadata: { ownerReferences: [{ kind, name, controller: true }] },
});

function setCronJob(
  api: StatusCluster,
  key: string,
  { success, failure, isRunning }: History,
): void {
  const name = key.replace(/.*\//, "");
  const ofBucket = { "hybrid.cluster/backup-of": "wiki", "hybrid.cluster/backup-kind": "bucket" };
  const template = { metadata: { labels: backupLabel } };
  api.set("cronJobs", key, {
    metadata: {
      labels: key.startsWith("seaweedfs") ? ofBucket : {},
      creationTimestamp: ago(30 * day),
    },
    spec: { schedule: "13 3 * * *", jobTemplate: { spec: { template } } },
    status: success === undefined ? {} : { lastSuccessfulTime: ago(success) },
  });
  if (failure !== undefined) {
    const failed = conditions("Failed", "True", { lastTransitionTime: ago(failure) });
    api.set("jobs", `${key}-1`, ownedBy("CronJob", name), failed);
  }
  if (!isRunning) return;
  api.set("jobs", `${key}-2`, ownedBy("CronJob", name));
  api.set("pods", `${key}-2-a`, template, ownedBy("Job", `${name}-2`), conditions("Ready", "True"));
  api.logs.set(`${name}-2-a`, "[1:00] 3 files 5 B, 0 errors\n");
}

function setClaim(api: StatusCluster, { success, failure }: History): void {
  const report = {
    kind: "volumes",
    namespace: "blog",
    name: "files",
    lastSuccess: success === undefined ? undefined : ago(success),
    error: failure === undefined ? undefined : "full",
  };
  api.set("backupReports", "hybrid-backup/reports", { data: { a: JSON.stringify(report) } });
}

function setDatabase(
  api: StatusCluster,
  reason: string,
  seconds: number,
  isArchiving = true,
): void {
  const status = reason === "LastBackupSucceeded" ? "True" : "False";
  const base = { type: "LastBackupSucceeded", status, reason, lastTransitionTime: ago(seconds) };
  const archiving = { type: "ContinuousArchiving", status: isArchiving ? "True" : "False" };
  api.set("databases", "databases/postgres", {
    metadata: { creationTimestamp: ago(90 * day) },
    spec: { plugins: [{ isWALArchiver: true }] },
    status: { conditions: reason === "" ? [archiving] : [archiving, base] },
  });
}

/** The bucket has a new file of each job, and the primary has no waiting WAL, so only the objects show a fault. */
async function judgedByBoth(change: (api: StatusCluster) => void, emptyFolder = "") {
  const api = new StatusCluster(settings);
  change(api);
  const kubectl = (args: readonly string[]) =>
    Promise.resolve({ code: 0, stdout: args.includes("df") ? "5%" : "1|", stderr: "" });
  const find = async () => objectsAt(await api.ask({ path: listPaths.restores }), "items")[0];
  const folder = ({ prefix }: { readonly prefix: string }) => ({
    files: () => Promise.resolve(prefix.endsWith(`/${emptyFolder}`) ? [] : [{ time: new Date() }]),
  });
  const context = {
    directory: root,
    stack: "main",
    settings,
    now: new Date(),
    administrator: () =>
      Promise.resolve({ cluster: { impatient: Object.assign(api, { kubectl, find }) } }),
    state: {
      outputs: () => Promise.resolve({ kubeconfig: "" }),
      overview: () => Promise.resolve({ deployment: { resources: [{ inputs: vaultJob }] } }),
    },
    bucket: { folder },
  } as unknown as CheckContext;
  const checks = [copies, appBackups, ...postgresChecks];
  const findings = (await Promise.all(checks.map((check) => check.run(context)))).flat();
  const requests = [...api.requests];
  const status = async () => {
    const { report } = await statusThrough(api, { stack: "main", settings });
    const rows = [...report.platform, ...report.applications];
    const faults = rows.flatMap(({ problems }) => problems.filter(({ kind }) => kind === "backup"));
    return {
      causes: faults.map(({ cause }) => cause),
      steps: faults.map(({ next }) => next),
      states: rows.flatMap(({ backups = [] }) => backups).map(({ state }) => state),
    };
  };
  return {
    findings,
    problems: findings.filter(({ outcome }) => outcome !== "ok"),
    requests,
    status,
  };
}

const lines = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ subject, seen, fix }) => [subject, seen, fix].join("|"));

it("reports the same faults in the status and the doctor, for generated states of all backups", async () => {
  const age = fc.constantFrom(120, 2 * hour, 26 * hour, 60 * hour, 20 * day);
  const history = fc.record({
    success: fc.option(age, { nil: undefined }),
    failure: fc.option(
      age.map((seconds) => seconds + 30),
      { nil: undefined, freq: 2 },
    ),
    isRunning: fc.constantFrom(false, false, true),
  });
  const reason = fc.constantFrom("", "BackupStarted", "LastBackupFailed", "LastBackupSucceeded");
  const histories = fc.array(history, { minLength: cronJobs.length, maxLength: cronJobs.length });
  const outcomes = new Set<string>();
  const agree = fc.property(
    histories,
    history,
    fc.tuple(reason, age, fc.boolean()),
    async (ofJobs, ofClaim, ofDatabase) => {
      const { problems, status } = await judgedByBoth((api) => {
        for (const [index, [key]] of cronJobs.entries()) setCronJob(api, key, ofJobs[index] ?? {});
        setClaim(api, ofClaim);
        setDatabase(api, ...ofDatabase);
      });
      const { causes } = await status();
      const ofDoctor = subjects.filter(([name]) =>
        problems.some(({ subject }) => subject.startsWith(name)),
      );
      expect(subjects.filter(([, text]) => causes.some((cause) => cause.includes(text)))).toEqual(
        ofDoctor,
      );
      const ofWal = problems.filter(({ subject }) => subject === "WAL of postgres");
      expect(ofWal).toHaveLength(Number(!ofDatabase[2]));
      expect(causes).toHaveLength(problems.length - ofWal.length);
      for (const entry of subjects) outcomes.add(`${entry[0]} ${ofDoctor.includes(entry)}`);
    },
  );
  await fc.assert(agree);
  // Each backup was both good and faulty.
  expect(outcomes.size).toBe(2 * subjects.length);
});

it.each([
  ["seaweedfs/backup-wiki", /^buckets of wiki\|the last backup failed\|hybrid backup wiki$/],
  [etcdJob, /^etcd in .*\|the last backup failed\|hybrid backup etcd$/],
  ["hybrid-backup/claims-home", /^claims-home\|the last backup failed\|.* create job /],
])("reports %s, whose last Job failed after a recent backup", async (key, expected) => {
  const { problems, status } = await judgedByBoth((api) => {
    setCronJob(api, key, { success: 26 * hour, failure: 2 * hour });
  });
  expect(lines(problems)).toEqual([expect.stringMatching(expected)]);
  expect((await status()).states).toEqual(["failed"]);
});

it.each([
  ["BackupStarted", 90 * day, "overdue", /none has ended since\|kubectl .* plugin-barman-cloud/],
  ["BackupStarted", hour, "running", undefined],
  ["LastBackupSucceeded", 9 * day, "overdue", /216.0 hours old\|hybrid postgres backup$/],
  ["LastBackupSucceeded", hour, "continuous", undefined],
])("calls PostgreSQL with %s since %i seconds %s", async (reason, seconds, state, expected) => {
  const { problems, status } = await judgedByBoth((api) => {
    setDatabase(api, reason, seconds);
  });
  expect(lines(problems)).toEqual(expected ? [expect.stringMatching(expected)] : []);
  expect(new Set((await status()).states)).toEqual(new Set([state]));
});

it.each([
  ["", ["wiki|its backups are damaged|hybrid app backup wiki --repair"]],
  ["wiki", []],
])(
  "judges a verification that found damage in wiki, after the repair of '%s'",
  async (repaired, expected) => {
    const { problems, status } = await judgedByBoth((api) => {
      setCronJob(api, "hybrid-backup/maintenance", { success: 9 * day, failure: hour });
      const annotations = { "hybrid.cluster/repaired": repaired };
      api.set("jobs", "hybrid-backup/maintenance-1", { metadata: { annotations } });
      api.set("pods", "hybrid-backup/maintenance-1-a", ownedBy("Job", "maintenance-1"), {
        metadata: { labels: { "batch.kubernetes.io/job-name": "maintenance-1" } },
        status: {
          phase: "Failed",
          containerStatuses: [
            { state: { terminated: { exitCode: 1, message: "damaged wiki\n" } } },
          ],
        },
      });
    });
    expect(lines(problems)).toEqual(expected);
    expect((await status()).causes).toHaveLength(expected.length);
  },
);

it("accepts the failed Job of the claims after a later backup of the claim", async () => {
  const { problems, status } = await judgedByBoth((api) => {
    setCronJob(api, "hybrid-backup/claims-home", { success: 26 * hour, failure: 2 * hour });
    setClaim(api, { success: hour });
  });
  expect([problems, (await status()).causes]).toEqual([[], []]);
});

describe("the step of both for a failed backup", () => {
  const failed = { success: 26 * hour, failure: 2 * hour };
  const vault = "vault/vault-snapshot";
  const dns = `dns/${platformJobs.dns.name}`;
  const stop = (api: StatusCluster, pod: string): void => {
    api.fail(pod, {});
  };

  async function stepsOf(key: string, change: (api: StatusCluster) => void) {
    const { problems, status } = await judgedByBoth((api) => {
      setCronJob(api, key, failed);
      change(api);
    });
    return [...problems.map(({ fix }) => fix), ...(await status()).steps];
  }

  it.each([
    ["vault", vault, "vault/openbao"],
    ["dns", dns, "dns/galera"],
  ])("waits for %s only while none of its pods serves", async (owner, key, pod) => {
    const command = `hybrid backup ${owner}`;
    expect(await stepsOf(key, () => undefined)).toEqual([command, command]);
    const steps = await stepsOf(key, (api) => {
      stop(api, pod);
    });
    expect(steps).toEqual(Array(2).fill(`repair ${owner} first, then: ${command}`));
  });

  it("waits for an application whose restore has not ended", async () => {
    const steps = await stepsOf("wiki/backup", (api) => {
      api.set("cronJobs", "wiki/backup", { spec: { suspend: true } });
    });
    expect(steps).toEqual(Array(2).fill(expect.stringMatching(/^repair wiki first, then: /)));
  });

  it.each([vault, etcdJob, "wiki/backup"])("is the unfinished restore, for %s", async (key) => {
    const steps = await stepsOf(key, (api) => {
      api.set("restores", `${recordNamespace}/${recordName}`, { data: { recovery: "{}" } });
    });
    expect(steps).toEqual(Array(2).fill(expect.stringMatching(/hybrid restore --stack main$/)));
  });

  it("waits for Vault also if only the bucket lacks its first snapshot", async () => {
    const { problems } = await judgedByBoth((api) => {
      api.set("cronJobs", vault, { spec: { schedule: "13 3 * * *" } });
      stop(api, "vault/openbao");
    }, "vault");
    expect(lines(problems)).toEqual([
      expect.stringMatching(/\|no backup\|repair vault first, then: hybrid backup vault$/),
    ]);
  });
});

it("takes no verdict from a cluster that stores nothing", async () => {
  const { findings, status } = await judgedByBoth((api) => {
    setCronJob(api, "wiki/backup", { success: 2 * hour });
    for (const { name } of settings.nodes)
      api.set("heartbeats", `kube-node-lease/${name}`, { spec: { renewTime: ago(hour) } });
  });
  expect(lines(findings.filter(({ subject }) => subject === "wiki"))).toEqual([
    "wiki|etcd refuses every write, so the states in the cluster are old|hybrid status",
  ]);
  expect((await status()).states).toEqual([]);
});

it("advises no second verification beside one that has not ended", async () => {
  const { problems } = await judgedByBoth((api) => {
    setCronJob(api, "hybrid-backup/maintenance", { success: 9 * day });
    api.set("cronJobs", "hybrid-backup/maintenance", { status: { active: [{ name: "run-7" }] } });
  });
  expect(problems).toMatchObject([{ fix: expect.stringMatching(/describe job run-7$/) as string }]);
});

it("judges the files in the bucket alone if the cluster cannot be read, and says so", async () => {
  const { findings } = await judgedByBoth((api) => api.refused.set(listPaths.jobs, 403));
  expect(findings.find(({ subject }) => subject.startsWith("etcd in "))).toMatchObject({
    outcome: "ok",
    seen: expect.stringContaining("its last job is not checked") as string,
  });
  expect(findings.find(({ subject }) => subject === "wiki")?.outcome).toBe("unknown");
});

it("reads each list once for all checks, and asks no node", async () => {
  const { requests } = await judgedByBoth(() => undefined);
  expect(requests).toEqual([...new Set(requests)]);
  expect(requests.filter((path) => path.includes("/proxy/"))).toEqual([]);
});
