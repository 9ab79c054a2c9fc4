import { backupLines } from "../../../cli/deploy/preview/backups";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import { bucketPaths } from "../../../config/sections/backup";
import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { requiredSecrets } from "../../../config/model/cluster/neededSecrets";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { packViolations } from "../../features/packViolations";
import { certificateAuthority } from "../../support/controlPlanes";
import { exampleInput } from "../../support/examples";
import { recordStack } from "../../support/featureExamples";
import { settingsInput } from "../../support/settings";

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

  test("is the only path that a message about an example endpoint names", () => {
    const paths = placeholderProblems(settingsOf({ backup })).map(({ path }) => path);
    expect(paths.filter((path) => path.endsWith(".endpoint"))).toEqual(["backup.endpoint"]);
  });

  test("on a NAS gives each job the private root, and passes the policy pack", async () => {
    const { certificatePem: ca } = await certificateAuthority();
    const sections = { ...exampleInput("hybrid"), apps: [wiki], backup: { ...backup, ca } };
    const { requests } = await recordStack(sections, features);
    const clients = requests
      .map(({ name, properties }) => ({ name, text: JSON.stringify(properties) }))
      .filter(({ text }) => text.includes("RCLONE_CONFIG_STORE_ENDPOINT"));
    expect(clients.map(({ name }) => name).join()).toMatch(
      /(?=.*etcd)(?=.*vault)(?=.*dns)(?=.*postgres)/,
    );
    const withoutRoot = clients.filter(({ text }) => !text.includes("BEGIN CERTIFICATE"));
    expect(withoutRoot.map(({ name }) => name)).toEqual([]);
    expect(await packViolations(sections, requests)).toEqual([]);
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

  test.each(["http://192.168.1.5:9000", "https://nas.lan"])(
    "warns once, at its own path, that the VPS do not reach %s",
    (endpoint) => {
      const { warnings } = resultOf({ backup: { ...backup, endpoint } });
      expect(warnings.map(({ path }) => path).filter((path) => path.endsWith(".endpoint"))).toEqual(
        ["backup.endpoint"],
      );
    },
  );

  test("with the core at home, warns of a NAS only if a VPS runs workloads", () => {
    const entry = exampleInput("entry") as { nodes: readonly { site: string }[] };
    const paths = (keys: object): readonly string[] =>
      validate(
        {
          ...entry,
          nodes: entry.nodes.map((node) => (node.site === "vps" ? { ...node, ...keys } : node)),
          backup: { ...backup, endpoint: "http://192.168.1.5" },
        },
        features,
      ).warnings.map(({ path }) => path);
    expect(paths({ workloads: false })).not.toContain("backup.endpoint");
    expect(paths({ workloads: true })).toContain("backup.endpoint");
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

describe.each(bucketPaths)("the bucket of hybrid:%s", (path) => {
  const recipients = path === "cluster.etcd.snapshots" && { recipients: [`age1${"q".repeat(58)}`] };
  const findings = (keys: object, sections: object = {}): readonly string[] => {
    const own = path.split(".").reduceRight<object>((below, key) => ({ [key]: below }), {
      ...backup,
      ...recipients,
      ...keys,
    });
    const { problems, warnings } = resultOf({ ...sections, ...own });
    return [...problems, ...warnings]
      .filter((one) => one.path.startsWith(`${path}.`))
      .map(
        (one) =>
          `${one.isWarning ? "warning" : "error"} ${one.path.slice(path.length + 1)}: ${one.message}`,
      );
  };

  test.each(["https://buckets.example.org/", "https://seaweedfs.seaweedfs.svc:8333"])(
    "cannot be the cluster's own at %s",
    (endpoint) => {
      expect(findings({ endpoint }, { buckets: { hostname: "buckets.example.org" } })).toEqual([
        expect.stringMatching(/^error endpoint: .* the cluster's own buckets/),
      ]);
    },
  );

  test("gets a warning if the cluster serves it, and an error for a root that is none", () => {
    expect(findings({ endpoint: "https://minio.minio.svc", ca: "text" })).toEqual(
      [
        expect.stringMatching(/^warning endpoint: .* which the cluster serves/),
        "error ca: expected a certificate in PEM, got none",
      ].reverse(),
    );
  });
});

describe("the preview", () => {
  const blog = { ...wiki, name: "blog", database: false, volumes: { "/data": 5 }, skipBackup: [] };
  const linesOf = (sections: object): string =>
    backupLines(settingsOf({ apps: [wiki, blog], ...sections })).join("\n");

  test("lists what is backed up with its size, what is readable, and what is left out", () => {
    const text = linesOf({ backup: { ...backup, prefix: "one" } });
    expect(text).toMatch(
      /^to all-backups\/one at s3.example.net, kept 30 days; .* \d+ GiB in all:\n {2}state and project, etcd, /,
    );
    expect(text).toContain("\n  volumes of wiki (10 GiB), blog (5 GiB)\n");
    expect(text).toMatch(/\nnot backed up:\n {2}\/cache of wiki \(3 GiB\): in skipBackup\n/);
  });

  test.each([
    [{}, ["once", "15"]],
    [{ cron: "0 5 * * 0" }, ["0.89 times", "14"]],
    [{ cron: "0 */6 1,15 * *" }, ["once", "15"]],
    [{ cron: "0 5 * 1 *" }, ["once", "15"]],
    [{ verifyRuns: 7 }, ["4.4 times", "67"]],
    [{ cron: "0 5 1 * *", verifyRuns: 256 }, ["0.0039 times", "1"]],
    [{ verifyRuns: 0 }, undefined],
  ])("states the download of the verification with %j", (keys, expected) => {
    const text = linesOf({ backup: { ...backup, ...keys } });
    const lines = /^verification: .* volumes (.*) a month .*\n {2}at most (\d+) GiB/m;
    expect(lines.exec(text)?.slice(1)).toEqual(expected);
  });

  test("names the one setting without a bucket", () => {
    expect(linesOf({})).toMatch(/^not backed up:\n[^]*blog \(5 GiB\): hybrid:backup is not set/);
  });
});
