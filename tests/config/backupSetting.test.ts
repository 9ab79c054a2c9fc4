import { inventoryOf } from "../../config/backups/inventory";
import { requiredSecrets } from "../../config/secrets";
import type { Settings } from "../../config/schema";
import { validate } from "../../config/validate";
import { features } from "../../features";
import { settingsInput } from "../support/settings";

const backup = { bucket: "all-backups", endpoint: "https://s3.example.net/" };
const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.0",
  site: "home",
  user: 1000,
  database: { site: "home" },
  volumes: { "/data": 10, "/cache": 3 },
  skipBackup: ["/cache"],
};

const resultOf = (sections: object) =>
  validate(settingsInput({ apps: [wiki], ...sections }), features);

function settingsOf(sections: object): Settings {
  const { settings, problems } = resultOf(sections);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** The folder of each entry of the inventory, or why it has none. */
const foldersOf = (sections: object): Readonly<Record<string, string>> =>
  Object.fromEntries(
    inventoryOf(settingsOf(sections)).map(({ name, backup: how }) => [
      name,
      how.by === "nothing" ? how.reason : `${how.bucket.bucket}/${how.bucket.prefix}`,
    ]),
  );

describe("hybrid:backup", () => {
  test("gives each kind of data a folder below the name of the cluster", () => {
    const folder = `all-backups/${settingsOf({}).cluster.name}`;
    expect(foldersOf({ backup })).toMatchObject({
      "state and project": `${folder}/state`,
      etcd: `${folder}/etcd`,
      Vault: `${folder}/vault`,
      "DNS database": `${folder}/dns`,
      "database of wiki": `${folder}/postgres`,
      "volumes of wiki": `${folder}/volumes`,
      "/cache of wiki": "in skipBackup",
    });
    expect(requiredSecrets(settingsOf({ backup })).backup).toBe(true);
  });

  test("leaves a written setting its bucket and its prefix", () => {
    const old = { ...backup, bucket: "old" };
    const sections = { backup: { ...backup, prefix: "one" }, appBackups: old };
    expect(foldersOf({ ...sections, postgres: { backup: old } })).toMatchObject({
      etcd: "all-backups/one/etcd",
      "database of wiki": "old/postgres",
      "volumes of wiki": "old/apps",
    });
  });

  test("applies its schedule to all but etcd", () => {
    const { cluster, vault, appBackups } = settingsOf({
      backup: { ...backup, cron: "0 5 * * 0", retentionDays: 90, verifyRuns: 0 },
    });
    expect(cluster.etcd.snapshots).toMatchObject({ cron: "23 */6 * * *", retentionDays: 90 });
    expect(vault.snapshots).toMatchObject({ cron: "0 5 * * 0", retentionDays: 90 });
    expect(appBackups).toMatchObject({ cron: "0 5 * * 0", verifyRuns: 0 });
  });

  test("takes no snapshots of a Vault in PostgreSQL, and switches no feature on", () => {
    const settings = settingsOf({
      backup,
      apps: [],
      vault: { storage: { backend: "postgresql" } },
    });
    expect(settings.vault.snapshots).toBeUndefined();
    expect(settings.features).toBeUndefined();
  });

  test("warns once, at its own path, of a NAS that the VPS do not reach", () => {
    const { warnings } = resultOf({ backup: { ...backup, endpoint: "http://192.168.1.5:9000" } });
    expect(warnings.map(({ path }) => path).filter((path) => path.endsWith(".endpoint"))).toEqual([
      "backup.endpoint",
    ]);
  });

  test.each([
    ["http://192.168.1.5:9000", true],
    ["http://100.100.1.1", true],
    ["http://nas.home.arpa:3900/", true],
    ["http://s3.example.net", false],
    ["http://192.168.1.5.example.net", false],
    ["http://8.8.8.8", false],
    ["ftp://192.168.1.5", false],
    ["nas", false],
  ])("the endpoint %s is accepted: %s", (endpoint, isAccepted) => {
    const { problems } = resultOf({ backup: { ...backup, endpoint } });
    expect(problems.map(({ path }) => path)).toEqual(isAccepted ? [] : ["backup.endpoint"]);
  });
});
