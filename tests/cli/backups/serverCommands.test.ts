import { readFileSync } from "node:fs";
import { bucketFiles } from "../../../cli/backups/data/bucketFiles";
import { leftoverBackups } from "../../../cli/backups/leftovers/backups";
import { confirmedBackups } from "../../../cli/backups/loss/files";
import type { RunProgram } from "../../../cli/base/machine";
import { scopeOf } from "../../../cli/commands/backup/scope";
import { extended } from "../../../cli/stack/context";
import { noRepository } from "../../../platform/backups/components/client";
import { maintenanceJob } from "../../../platform/backups/components/pods";
import { findDamageScript, findLossScript } from "../../../platform/backups/components/scripts";
import { type Json, mergeJson, objectsAt, textAt, valueAt } from "../../../base/json";
import { certificateAuthority } from "../../support/controlPlanes";
import { closeFakes } from "../../support/fakeCluster";
import { fakeContext, ran } from "../../support/runHybrid";
import { BackupCluster, bucket, holder, scriptOf, stackWith, wiki } from "./cluster";

afterEach(closeFakes);

it("a purge trusts the private root of a NAS", async () => {
  const { certificatePem: ca } = await certificateAuthority(undefined, ["127.0.0.1"]);
  const context = fakeContext({
    settings: stackWith({ backup: { ...bucket, ca } }),
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
  });
  const trusted = new Set<string>();
  await leftoverBackups.find(
    extended(context, {
      name: "wiki",
      run: (_program: string, _args: unknown, { variables }: Parameters<RunProgram>[2] = {}) => {
        const file = variables?.["RCLONE_CA_CERT"];
        trusted.add(file === undefined ? "public roots" : readFileSync(file, "utf8").trim());
        return ran({ code: 0, stdout: "", stderr: "" });
      },
    }),
  );
  expect([...trusted]).toEqual([ca.trim()]);
});

it("a missing bucket is not an empty one, for a purge and for a list of backups", async () => {
  const context = fakeContext({
    settings: stackWith({ backup: bucket }),
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
  });
  const run = () => ran({ code: 3, stdout: "", stderr: "directory not found" });
  const { appBackups } = context.settings;
  if (appBackups === undefined) throw new Error("no bucket");
  const message = "backups at https://s3.example.net was not found";
  await expect(leftoverBackups.find(extended(context, { name: "wiki", run }))).rejects.toThrow(
    message,
  );
  await expect(bucketFiles(extended(context, { run }), appBackups, "*")).rejects.toThrow(message);
});

it.each([
  [0, "[]", "no backup"],
  [0, '[{"Path":"config","Size":155,"ModTime":"2026-11-21T03:13:00Z"}]', "has not served it"],
  [3, "", "was not found"],
])(
  "a restore asks the bucket if the server has no repository: %d %s",
  async (code, stdout, end) => {
    const context = fakeContext({
      settings: stackWith({ backup: bucket }),
      secrets: () =>
        Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
    });
    const run = (_program: string, args: readonly string[]) => {
      expect(args[1]).toMatch(/\/_repositories\/wiki\.bucket$/);
      return ran({ code, stdout, stderr: "" });
    };
    const ofBucket = holder("wiki", "bucket", {
      list: (log) => {
        log(`  ${noRepository}wiki.bucket`);
        return Promise.resolve([]);
      },
    });
    const listed = confirmedBackups(extended(context, { run }), ofBucket, () => undefined);
    expect(await listed.then(() => "no backup", String)).toContain(end);
  },
);

it.each([
  [{ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }, "AccessDenied"],
  [{}, "no backup"],
])("a list asks the bucket about a missing repository if it has the key: %#", async (keys, end) => {
  const context = fakeContext({
    settings: stackWith({ backup: bucket, apps: [wiki] }),
    secrets: () => Promise.resolve(keys),
  });
  const run = () => ran({ code: 1, stdout: "", stderr: "AccessDenied" });
  const refused = holder("wiki", "volumes", {
    list: (log) => (log(`${noRepository}wiki`), Promise.resolve([])),
  });
  const search = { what: "volumes", find: () => Promise.resolve([refused]) };
  const { holders } = await scopeOf(extended(context, { run }), ["wiki"], [search]);
  expect(await holders[0]?.list(() => undefined).then(() => "no backup", String)).toContain(end);
});

async function clusterWithServer(sections: object): Promise<BackupCluster> {
  const cluster = await BackupCluster.start({ ...sections, apps: [wiki] });
  const { settings } = cluster;
  if (settings.appBackups === undefined) throw new Error("no bucket");
  const spec: object = maintenanceJob(["home"], settings.appBackups, settings);
  cluster.api.set("/apis/batch/v1/namespaces/hybrid-backup/cronjobs/maintenance", {
    spec: spec as Json,
  });
  return cluster;
}

describe("a repair", () => {
  /** @returns the cluster, the packs that each Job drops, the deadlines beside the server, and the output */
  async function repair(name: string, packs: readonly string[], loss: readonly string[] = []) {
    const cluster = await clusterWithServer({ backup: bucket });
    const ofChart = { spec: { containers: [{ name: "own", image: "ghcr.io/me/dump:1" }] } };
    cluster.api.set("/apis/batch/v1/namespaces/blog/cronjobs/backup", {
      spec: { jobTemplate: { spec: { template: ofChart } } },
    });
    const deadlines = new Set<unknown>();
    cluster.afterChange = ({ method, path, body }) => {
      if (method === "POST" && path.includes("/hybrid-backup/"))
        deadlines.add(valueAt(body, "spec", "activeDeadlineSeconds"));
    };
    const dropped: string[][] = [];
    cluster.run = (pod) => {
      const variables = objectsAt(objectsAt(pod, "containers")[0], "env");
      for (const one of variables.filter((variable) => variable["name"] === "PACKS"))
        dropped.push(textAt(one, "value").trim().split(" "));
      if (scriptOf(pod) === findLossScript) return loss.join("\n");
      if (scriptOf(pod) !== findDamageScript) return "";
      return packs.map((id) => `damage pack ${id}`).join("\n");
    };
    const { code, stdout } = await cluster.hybrid(`app backup ${name} --repair --yes`);
    expect(code).toBe(0);
    const lines = stdout.split("\n");
    return { cluster, dropped, deadlines, lines };
  }

  it.each([
    ["wiki", true],
    ["blog", false],
  ])("of %s starts its CronJob 'backup': %s", async (name, isStarted) => {
    const { cluster } = await repair(name, ["a"]);
    expect(cluster.api.changes.some((one) => one.startsWith("POST jobs/backup-"))).toBe(isStarted);
  });

  it("of an intact repository only reads it, before the backup", async () => {
    const { cluster } = await repair("wiki", []);
    const started = cluster.api.changes.flatMap((one) => /^POST jobs\/(\w+)/.exec(one)?.[1] ?? []);
    expect(started).toEqual(["maintenance", "backup"]);
  });

  it("of an application that a restore has stopped takes no backup of its files, and names the restore", async () => {
    const cluster = await clusterWithServer({ backup: bucket });
    const cronJob = "/apis/batch/v1/namespaces/wiki/cronjobs/backup";
    cluster.api.set(
      cronJob,
      mergeJson(cluster.api.objects.get(cronJob) ?? {}, { spec: { suspend: true } }),
    );
    const scripts: string[] = [];
    cluster.run = (pod) => {
      scripts.push(scriptOf(pod));
      return scriptOf(pod) === findDamageScript ? "damage pack a" : "";
    };
    const { code, output } = await cluster.hybrid("app backup wiki --repair --yes");
    expect(output).toMatch(/are repaired[^]*Fix: hybrid app restore wiki/);
    expect(scripts.flatMap((one) => /^take_snapshot --host (\S+)/m.exec(one)?.[1] ?? [])).toEqual([
      "before-restore",
    ]);
    expect(code).toBe(1);
  });

  it("has no deadline: it reads thirty times as much as the maintenance", async () => {
    expect([...(await repair("wiki", ["a"])).deadlines]).toEqual([undefined]);
  });

  it("shows the first and last of thousands of backups, and counts the others", async () => {
    const loss = Array.from({ length: 3_000 }, (_, hour) => {
      const time = new Date(hour * 3_600_000).toISOString().slice(0, 16);
      return `loss incomplete ${String(hour).padStart(8, "0")} ${time}`;
    });
    const { lines } = await repair("wiki", ["a"], loss);
    expect(lines.length).toBeLessThan(40);
    expect(lines.join("\n")).toMatch(/00000000[^]*… 2980 more[^]*00002999/);
  });

  it("drops thousands of packs in several Jobs, each once", async () => {
    const packs = Array.from({ length: 2_500 }, (_, index) => String(index).padStart(64, "0"));
    const { dropped } = await repair("wiki", packs);
    expect(dropped.flat()).toEqual(packs);
    expect(Math.max(...dropped.map(({ length }) => length))).toBe(100);
  });
});
