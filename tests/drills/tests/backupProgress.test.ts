import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { progressIn } from "../../../cli/stack/cluster/resticProgress";
import { watchedBackups } from "../../../platform/backups/components/client";
import { backupLabel } from "../../../platform/backups/components/names";
import type { JsonObject } from "../../../base/json";
import { appObjects, bucket, stackWith, wiki } from "../../cli/backups/cluster";
import { closeFakes, deployedProject, fakeStackFile } from "../../support/fakeCluster";
import { runHybrid } from "../../support/runHybrid";
import { ago, conditions, StatusCluster } from "../../support/statusCluster";
import { programOf } from "../grounds/daemons/prerequisites";
import { resticProgram } from "../grounds/daemons/volumes/kubelet";

/* The watch with the real restic under dash, the shell of a database's image. The drill `volumes` has BusyBox. */

const directory = mkdtempSync(path.join(tmpdir(), "progress-"));
const env = {
  PATH: `${path.dirname(programOf(resticProgram))}:/usr/bin:/bin`,
  HOME: directory,
  TMPDIR: directory,
  RESTIC_REPOSITORY: `${directory}/repository`,
  RESTIC_PASSWORD: "test",
  RESTIC_PROGRESS_FPS: "5",
};
const locks = (): readonly string[] => readdirSync(`${env.RESTIC_REPOSITORY}/locks`);

/** @param endsAt tells by the log when to send SIGTERM */
async function runScript(script: string, endsAt?: (log: string) => boolean) {
  const child = spawn("dash", ["-c", `exec 2>&1; set -eu\n${watchedBackups}${script}`], { env });
  let log = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    log += text;
    if (!child.killed && endsAt?.(log)) child.kill("SIGTERM");
  });
  const [code] = (await once(child, "close")) as [number];
  return { code, log };
}

let interrupted: Awaited<ReturnType<typeof runScript>>;
let locksLeft: readonly string[];

beforeAll(async () => {
  execFileSync("restic", ["init"], { env });
  mkdirSync(`${directory}/photos`);
  for (let index = 0; index < 80; index++)
    writeFileSync(`${directory}/photos/holiday-${index}`, randomBytes(2 ** 20));
  interrupted = await runScript(
    `restic backup --pack-size 4 --limit-upload 8192 ${directory}/photos; echo went on`,
    (log) => progressIn(log)?.secondsLeft !== undefined && log.includes("total 80 files"),
  );
  locksLeft = locks();
});
afterEach(closeFakes);
afterAll(() => {
  rmSync(directory, { recursive: true });
});

describe("a watched backup", () => {
  it("ends the script at SIGTERM, and leaves no lock", () => {
    expect([interrupted.code, locksLeft]).toEqual([143, []]);
    // An error of restic may name the file at which it was stopped.
    expect(interrupted.log).not.toMatch(/^(went on|tick|\S*holiday)/m);
  });

  it("has the input, the output and the exit code of restic", async () => {
    const { code, log } = await runScript(`echo saved text | restic backup --stdin
      restic dump latest /stdin
      RESTIC_PASSWORD=wrong restic backup /etc/hosts`);
    expect(log).toMatch(/^snapshot \w+ saved\nsaved text$/m);
    expect(code).toBe(12);
  });
});

describe("hybrid status", () => {
  const sections = { apps: [wiki], backup: bucket };
  const ownedBy = (kind: string, name: string): JsonObject => ({
    metadata: { ownerReferences: [{ kind, name, controller: true }] },
  });
  const running = [{ metadata: { labels: backupLabel } }, conditions("Ready", "True")];

  /** The last run of the wiki has failed, and the next one runs. */
  async function status(change: (api: StatusCluster) => void, line = "status") {
    const settings = stackWith(sections);
    const api = new StatusCluster(settings);
    const cronJob = appObjects(settings).get("/apis/batch/v1/namespaces/wiki/cronjobs/backup");
    api.set("cronJobs", "wiki/backup", cronJob ?? {});
    const failed = conditions("Failed", "True", { lastTransitionTime: ago(600) });
    api.set("jobs", "wiki/backup-1", ownedBy("CronJob", "backup"), failed);
    api.set("jobs", "wiki/backup-2", ownedBy("CronJob", "backup"));
    api.set("pods", "wiki/backup-2-a", ownedBy("Job", "backup-2"), ...running);
    api.logs.set("backup-2-a", interrupted.log);
    change(api);
    const project = deployedProject(await api.serve(), fakeStackFile(sections));
    const { code, stdout } = await runHybrid(line, { directory: project });
    return { code, stdout, logs: api.requests.filter((one) => one.endsWith("/log")) };
  }

  const progress = String.raw`[\d.]+ [KM]iB of 80.0 MiB, [\d.]+ Mbit/s, \d+ min left`;

  it("shows the progress in place of the failure, with one request for its log", async () => {
    const { code, stdout, logs } = await status(() => undefined);
    expect(stdout).toMatch(/\n {2}wiki +ready .* backup running\n/);
    expect(stdout).toMatch(new RegExp(`\nRunning backups\n  wiki  volumes  ${progress}\n`));
    expect([code, logs.length]).toEqual([0, 1]);
  });

  it("has the numbers in --json", async () => {
    const { stdout } = await status(() => undefined, "status --json");
    expect(JSON.parse(stdout)).toMatchObject({
      applications: [{ backups: [{ state: "running", progress: { totalBytes: 80 * 2 ** 20 } }] }],
    });
  });

  it("shows the first backup of a claim, which has no report yet", async () => {
    const { stdout } = await status((api) => {
      const spec = { containers: [{ env: [{ name: "NAME", value: "media" }] }] };
      const claim = ownedBy("PersistentVolumeClaim", "media");
      api.set("pods", "wiki/claim", claim, { spec }, ...running);
      api.logs.set("claim", interrupted.log);
    });
    expect(stdout).toMatch(new RegExp(`\n  wiki  volumes media  ${progress}\n`));
  });

  it("shows the run to a role that may not read logs", async () => {
    const { code, stdout } = await status((api) => {
      api.refused.set("/api/v1/namespaces/wiki/pods/backup-2-a/log", 403);
    });
    expect([code, stdout]).toEqual([0, expect.stringContaining("volumes  its log cannot be read")]);
  });

  it.each<[string, string, JsonObject, JsonObject]>([
    ["has made no progress yet", "using parent snapshot 01234567", {}, {}],
    ["is not ready", "", conditions("Ready", "False"), {}],
    ["restores", "", {}, { metadata: { ownerReferences: [] } }],
  ])("keeps the failure beside a pod that %s", async (_, log, ofPod, ofJob) => {
    const { code, stdout } = await status((api) => {
      api.logs.set("backup-2-a", log || interrupted.log);
      api.set("pods", "wiki/backup-2-a", ofPod);
      api.set("jobs", "wiki/backup-2", ofJob);
    });
    expect([code, stdout]).toEqual([1, expect.stringContaining("backup FAILED")]);
  });
});
