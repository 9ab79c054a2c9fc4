import { listSnapshots } from "../../../cli/backups/volumes/snapshots";
import { readableId } from "../../../cli/backups/volumes/volumes";
import { Application } from "../../../cli/stack/cluster/application";
import { listScript } from "../../../platform/apps/components/backupScripts";
import { maintenanceJob } from "../../../platform/backups/components/pods";
import { besideServer } from "../../../platform/backups/components/scripts";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../base/json";
import {
  fetchOldScript,
  oldPasswordIn,
  withOldSnapshots,
} from "../../../migrations/platform/oldRepositories";
import { BackupCluster, bucket, scriptOf, wiki } from "../../cli/backups/cluster";
import { closeFakes } from "../../support/fakeCluster";
import { recordedText } from "../../support/recordedState";

/* `tests/drills/tests/recordedRepositories.test.ts` and the drill `volumes` open the recorded repository with restic. */

afterEach(closeFakes);

const snapshot = (id: string, day: number, more: JsonObject = {}): JsonObject => ({
  id: id.repeat(64),
  time: `2026-12-0${day}T03:13:00Z`,
  hostname: "app",
  paths: ["/volumes"],
  ...more,
});
const copyId = "c".repeat(64);

/** @param old what the Job beside the server reports */
async function start(own: readonly JsonObject[], old: JsonObject, setting = "appBackups") {
  const cluster = await BackupCluster.start({ [setting]: bucket, apps: [wiki] });
  const { settings } = cluster;
  if (settings.appBackups === undefined) throw new Error("no bucket");
  const spec: object = maintenanceJob(["home"], settings.appBackups, settings);
  cluster.api.set("/apis/batch/v1/namespaces/hybrid-backup/cronjobs/maintenance", {
    spec: spec as Json,
  });
  const copied: string[] = [];
  cluster.run = (pod) => {
    if (scriptOf(pod) === listScript) return JSON.stringify(own);
    if (scriptOf(pod) !== fetchOldScript(besideServer))
      return JSON.stringify({ repository: "wiki", old: true, ...old });
    const variables = objectsAt(objectsAt(pod, "containers")[0], "env");
    copied.push(
      textAt(
        variables.find(({ name }) => name === "SNAPSHOT"),
        "value",
      ),
    );
    return copyId;
  };
  const lines: string[] = [];
  const app = new Application(cluster.context(), "wiki", (line) => void lines.push(line));
  const listed = async () => (await listSnapshots(app)).map(({ id }) => id[0]).join("");
  return { cluster, app, copied, lines, listed };
}

it("lists the old backups among today's, and copies only the one that is read", async () => {
  const { app, copied } = await start([snapshot("b", 2)], { snapshots: [snapshot("a", 1)] });
  const backups = await listSnapshots(app);
  expect(copied).toEqual([]);
  const ids = await Promise.all(backups.map((backup) => readableId(app, backup)));
  expect([ids, copied]).toEqual([[copyId, "b".repeat(64)], ["a".repeat(64)]]);
});

it("lists a copy in place of its original", async () => {
  const copy = snapshot("c", 1, { original: "a".repeat(64) });
  const { listed } = await start([copy], { snapshots: [snapshot("a", 1), snapshot("d", 2)] });
  expect(await listed()).toBe("cd");
});

it("fails for an unreadable old repository, unless there are newer backups", async () => {
  const old = { error: "Access Denied" };
  const { listed, lines } = await start([snapshot("b", 2)], old);
  expect([await listed(), lines.join()]).toEqual(["b", expect.stringContaining("Access Denied")]);
  await expect((await start([], old)).listed()).rejects.toThrow("Access Denied");
});

it("looks for none with hybrid:backup, or for a user of the application's namespace", async () => {
  const old = { snapshots: [snapshot("a", 1)] };
  expect(await (await start([], old, "backup")).listed()).toBe("");
  const { cluster, listed } = await start([], old);
  cluster.answer = ({ path }) => {
    if (path.includes("/hybrid-backup/")) throw new ApiError(403, "Forbidden", "forbidden");
  };
  expect(await listed()).toBe("");
});

it("fails a plan for an unreadable old repository, unless there is a newer backup of the volumes", async () => {
  const plan = (host: string, originalId = "") =>
    withOldSnapshots(
      [{ host, backup: { id: "b", originalId } }],
      () => Promise.reject(new Error("Access Denied")),
      "app",
    );
  expect(await plan("app")).toHaveLength(1);
  await expect(plan("claim")).rejects.toThrow("Access Denied");
  await expect(plan("app", "a")).rejects.toThrow("Access Denied");
});

it.each(["f4e3235", "f328bef9"])("finds the generated password in the state of %s", (release) => {
  const state = JSON.parse(recordedText(release, "state.json")) as Json;
  // The recorded values are encrypted.
  const resources = objectsAt(state, "deployment", "resources").map((resource) => ({
    type: textAt(resource, "type"),
    urn: textAt(resource, "urn"),
    outputs: { result: `of ${textAt(resource, "urn")}` },
  }));
  expect(oldPasswordIn(resources, () => undefined)).toMatch(/:RandomPassword::.*-app-backups$/);
  expect(oldPasswordIn(resources, (key) => `own ${key}`)).toBe("own old-password");
});
