import { execFileSync } from "node:child_process";
import { images } from "../../catalog/images";
import { App } from "../../platform/apps/components/app";
import {
  clientCredentials,
  credentialFunctions,
  htpasswdLine,
} from "../../platform/backups/components/credentials";
import { backupLabel } from "../../platform/backups/components/names";
import type { AppInput } from "../../platform/apps/section";
import { withBackupSettings } from "../../config/model/backups/destination";
import { maintenanceCron } from "../../platform/backups/model/server";
import { appServices } from "../../platform/apps/checks/services";
import { type JsonObject, textAt, valueAt } from "../../base/json";
import { isOlder, tagOf } from "../../base/versions";
import { CiliumPolicies } from "../support/ciliumPolicies";
import { everything, recordGraph } from "../support/programGraph";
import { backupServerFor } from "../support/backupServer";
import { record, unwrapSecret } from "../support/record";
import { settings as settingsWith } from "../support/settings";
import { type Workload, workloadsIn } from "../support/workloads";

const appBackups = { bucket: "backups", endpoint: "https://s3.example.net/" };
const wiki: AppInput = {
  name: "wiki",
  image: "a:1",
  site: "home",
  volumes: { "/data": 10 },
  user: 1000,
  egress: "none",
};
const shop: AppInput = { ...wiki, name: "shop", site: "vps" };

async function cluster(sections: object, bucketKey = "key of the bucket") {
  const settings = withBackupSettings(settingsWith(sections));
  const recorded = await record((opts) => {
    const backupServer = backupServerFor(settings, opts, { secretKey: bucketKey });
    for (const app of settings.apps) new App(app.name, { app, settings, backupServer }, opts);
  });
  const objects = recorded
    .map(({ inputs }) => JSON.parse(JSON.stringify(inputs), unwrapSecret) as JsonObject)
    .filter((one) => "kind" in one);
  const own = objects.filter((one) => textAt(one, "metadata", "namespace") === "hybrid-backup");
  const pod = (id: string): Workload => {
    const found = workloadsIn(objects).find((one) => one.id === id);
    if (found === undefined) throw new Error(`no workload ${id}`);
    return found;
  };
  const servers = own.filter(({ kind }) => kind === "Deployment");
  return { objects, own, servers, pod, network: new CiliumPolicies(objects) };
}

it.each([
  [{ apps: [wiki] }, []],
  [{ appBackups, apps: [{ ...wiki, skipBackup: ["/data"] }] }, []],
  [{ appBackups, apps: [wiki] }, ["home"]],
  [{ appBackups, apps: [wiki, shop] }, ["home", "vps"]],
  [{ backup: appBackups }, ["home", "vps"]],
])("%j has backup servers at %j", async (sections, sites) => {
  const { servers } = await cluster(sections);
  expect(servers.map((one) => textAt(one, "metadata", "name"))).toEqual(
    sites.map((site) => `server-${site}`),
  );
});

it("leaves the claims of an App without backupServer to the job for other claims", async () => {
  const settings = withBackupSettings(settingsWith({ backup: appBackups }));
  const recorded = await record((opts) => new App("wiki", { app: wiki, settings }, opts));
  const text = JSON.stringify(recorded.map(({ inputs }) => inputs));
  expect(text).toContain("PersistentVolumeClaim");
  expect(text).not.toContain('"hybrid.cluster/backup"');
});

it("a stack without a bucket has no object of the server", async () => {
  expect(JSON.stringify((await cluster({ apps: [wiki] })).objects)).not.toContain("hybrid-backup");
});

it("the job of an application reaches only the server of its site, and that one the bucket", async () => {
  const { network, pod } = await cluster({ appBackups, apps: [wiki, shop] });
  const [home, vps] = [pod("hybrid-backup/server-home"), pod("hybrid-backup/server-vps")];
  const bucket = { entity: "world", address: "203.0.113.9" } as const;
  expect(JSON.stringify(home.spec["affinity"])).toContain('"values":["home"]');
  expect(JSON.stringify(pod("wiki/backup").spec)).toContain("rest:http://server-home.");
  expect(network.connects(pod("wiki/backup"), home, 8000)).toBe(true);
  expect(network.connects(pod("shop/restore"), vps, 8000)).toBe(true);
  expect(network.connects(pod("wiki/backup"), vps, 8000)).toBe(false);
  expect(network.connects(pod("wiki/backup"), bucket, 443)).toBe(false);
  expect(network.connects(home, bucket, 443)).toBe(true);
  expect(network.connects(home, bucket, 22)).toBe(false);
  const foreign = (labels: JsonObject) => ({ namespace: "from-git", labels });
  expect(network.connects(foreign(backupLabel), home, 8000)).toBe(true);
  expect(network.connects(foreign({}), home, 8000)).toBe(false);
  expect(network.connects(foreign(backupLabel), pod("hybrid-backup/maintenance"), 8000)).toBe(
    false,
  );
});

it("the server reaches a NAS by plain HTTP", async () => {
  const { network, pod } = await cluster({
    appBackups: { ...appBackups, endpoint: "http://192.168.1.9/" },
    apps: [wiki],
  });
  const nas = { entity: "world", address: "192.168.1.9" } as const;
  expect(
    [80, 443].map((port) => network.connects(pod("hybrid-backup/server-home"), nas, port)),
  ).toEqual([true, false]);
});

it("the jobs and the policy of an application change only when its server is ready", async () => {
  const sections = { ...everything, appBackups, apps: [wiki, shop] };
  const graph = await recordGraph(sections);
  for (const resource of [
    graph.one("CronJob", "hybrid-app-wiki-backup"),
    graph.one("CiliumNetworkPolicy", "hybrid-app-wiki-backup-policy"),
  ]) {
    const servers = [...graph.dependencyNames(resource)].filter((name) =>
      name.startsWith("hybrid-backup-server-"),
    );
    expect(servers).toEqual(["hybrid-backup-server-home"]);
  }
});

it("a new key of the bucket restarts both servers, and a new application that of its site", async () => {
  const digests = async (apps: readonly AppInput[], key?: string) =>
    (await cluster({ appBackups, apps }, key)).servers.map((one) =>
      JSON.stringify(valueAt(one, "spec", "template")),
    );
  const before = await digests([wiki, shop]);
  const changed = (after: readonly string[]) => after.map((one, index) => one !== before[index]);
  expect(changed(await digests([wiki, shop], "new"))).toEqual([true, true]);
  expect(changed(await digests([wiki, shop, { ...wiki, name: "blog" }]))).toEqual([true, false]);
});

it("the pod of a server has nothing that decrypts, and hybrid:backup no old password", async () => {
  const written = await cluster({ appBackups, apps: [wiki] });
  expect(JSON.stringify(written.servers)).not.toMatch(/BACKUP_KEY|old-password/);
  expect(JSON.stringify(written.own)).toContain("old-password");
  expect(JSON.stringify((await cluster({ backup: appBackups })).own)).not.toContain("old-password");
});

it("rclone is a release that keeps a client in its own repository", () => {
  expect(isOlder(tagOf(images.rclone), "1.75.0")).toBe(false);
});

it("the shell works out the same credentials as the program", () => {
  const script = `${credentialFunctions} login_of wiki; password_of wiki; htpasswd_of wiki`;
  const env = { ...process.env, BACKUP_KEY: "0123%s" };
  const { login, password } = clientCredentials(env.BACKUP_KEY, "wiki");
  expect(execFileSync("bash", ["-c", script], { env, encoding: "utf8" })).toBe(
    `${login}\n${password}\n${htpasswdLine(env.BACKUP_KEY, "wiki")}`,
  );
  expect(new Set([login, password, clientCredentials(env.BACKUP_KEY, "shop").login]).size).toBe(3);
});

it.each([
  ["13 3 * * *", "13 7 * * *"],
  ["0 22 * * *", "0 2 * * *"],
  ["0 22 * * 0", "0 2 * * 1"],
  ["0 20 * * fri-sat", "0 0 * * 6,0"],
  ["0 23 15,31 * *", "0 3 16,1 * *"],
  ["*/15 3 * * *", "43 7 * * *"],
  ["0 */6 * * 1-5", "43 7 * * 1-5"],
])("backups at '%s' are verified at '%s'", (cron, expected) => {
  expect(maintenanceCron(cron)).toBe(expected);
});

describe("consistent copies", () => {
  const volumes = { "/data": 1, "/data/db": 1, "/cache": 1 };
  const app = {
    ...wiki,
    volumes,
    skipBackup: ["/cache"],
    backupCopies: { "/data/db/dump": "true", "/cache/dump": "true" },
  };
  const stepsOf = async (one: AppInput) =>
    (await cluster({ appBackups, apps: [one] })).pod("wiki/backup").spec["initContainers"];

  it("are taken from the innermost volume, unless it has no backup or the application is stopped", async () => {
    expect(await stepsOf(app)).toMatchObject([
      { args: ["copy-0", "/volumes/data-db/dump", "true"] },
      { name: "sqlite", args: ["/volumes/data", "/volumes/data-db"] },
    ]);
    expect(await stepsOf({ ...app, stopped: true })).toBeUndefined();
  });

  it.each([{ sqlite: ["/database/a.db"] }, { backupCopies: { "/data/db": "true" } }])(
    "are refused for %j, which is below no volume",
    (keys) => {
      const problems = appServices(settingsWith({ apps: [{ ...wiki, volumes, ...keys }] }));
      expect(problems).toMatchObject([{ path: `apps[0].${Object.keys(keys).join()}` }]);
    },
  );
});
