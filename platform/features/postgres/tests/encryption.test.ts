import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { images } from "../../../../catalog/images";
import { BucketClient } from "../../../../cli/stack/bucket/bucket";
import { backupKeyProblems } from "../../../backups/components/keyRotation";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { tagOf } from "../../../../base/versions";
import { deriveKey } from "../../../../base/secrets/derive";
import { movesArchive } from "../../../backups/model/deployedArchive";
import { isSeed } from "../../../../config/deployed/state/seed";
import { archiveKey, archiveKeySecret } from "../../../backups/model/archive";
import type { BucketSettings } from "../../../../config/sections/bucket";
import { validate } from "../../../settings/validate";
import { testedFile } from "../../../../migrations/backups/clearArchive";
import { StoredObjects } from "../../../../tests/cli/backups/storedObjects";
import { pulumiOf } from "../../../../tests/cli/doctor/deployed";
import {
  type ArchiveFiles,
  baseFiles,
  baseIdOf,
  segmentFile,
} from "../../../../tests/support/barmanArchive";
import { exampleInput } from "../../../../tests/support/examples";
import {
  closeFakes,
  FakeCluster,
  fakeProject,
  fakeStackFile,
} from "../../../../tests/support/fakeCluster";
import { recordStack } from "../../../../tests/support/featureExamples";
import { recordedText } from "../../../../tests/support/recordedState";
import { type FakeProgram, runHybrid } from "../../../../tests/support/runHybrid";
import { postgres } from "..";
import { Archive } from "../archive";
import { archiveHost, objectStore } from "../backups";
import { recordTest } from "../source";
import { planTarget } from "../target";

const backup = { bucket: "backups", endpoint: "https://s3.example.net" };
const bucket: BucketSettings = {
  ...backup,
  prefix: "postgres",
  region: "a",
  cron: "",
  retentionDays: 30,
};
const sectionsWith = (more: object = {}, keyNumbers: object = {}) => ({
  ...exampleInput("hybrid"),
  postgres: { backup: { ...backup, ...more } },
  keyNumbers,
});

describe("the rendered objects", () => {
  let objects: readonly JsonObject[] = [];
  const named = (kind: string, name: string): JsonObject | undefined =>
    objects.find((one) => one["kind"] === kind && textAt(one, "metadata", "name") === name);

  beforeAll(async () => {
    const { requests } = await recordStack(sectionsWith(), { postgres });
    objects = requests
      .filter((one) => one.kind === "inputs")
      .map(({ properties }) => properties)
      .filter((one) => textAt(one, "metadata", "namespace") === "databases");
  });

  it("give Barman the server of its node, and neither the bucket nor a key", () => {
    const store = JSON.stringify(objectAt(named("ObjectStore", "backups"), "spec"));
    expect(store).toContain(`"endpointURL":"http://${archiveHost}:`);
    expect(store).not.toMatch(/s3\.example\.net|"bucket"|archive-key/);
    expect(named("Service", "archive")).toMatchObject({ spec: { internalTrafficPolicy: "Local" } });
  });

  it("let only the pods of PostgreSQL in that namespace reach the server", () => {
    const policy = objectAt(named("NetworkPolicy", "archive"), "spec");
    expect(policy["podSelector"]).toEqual(
      objectAt(named("DaemonSet", "archive"), "spec", "selector"),
    );
    expect(objectsAt(policy, "ingress").flatMap((rule) => objectsAt(rule, "from"))).toEqual([
      { podSelector: { matchExpressions: [{ key: "cnpg.io/cluster", operator: "Exists" }] } },
    ]);
  });

  it.each([
    ["the same folder", {}, /number 1 in backups\/postgres, got 2; the backups of PostgreSQL/],
    ["another folder", { prefix: "next" }, /^$/],
  ])("refuse another key only in the same folder: %s", (_, more, expected) => {
    const seed = Buffer.alloc(32, "seed").toString("base64");
    const data = { key: btoa(deriveKey(seed, ...archiveKey).toString("hex")) };
    const recorded = objectsAt(
      JSON.parse(recordedText("09aa349a", "state.json")) as JsonObject,
      "deployment",
      "resources",
    );
    const seedUrn = recorded.map((one) => textAt(one, "urn")).find(isSeed) ?? "";
    const resources = {
      [seedUrn]: { outputs: { base64: seed } },
      key: { type: "kubernetes:core/v1:Secret", outputs: { metadata: archiveKeySecret, data } },
      job: { outputs: objectAt(named("CronJob", "retention")) },
    };
    const { settings } = validate(sectionsWith(more, { "postgres/archive": 2 }), { postgres });
    if (settings === undefined) throw new Error("the settings are invalid");
    const problems = backupKeyProblems(settings, resources);
    expect(problems.map(({ message }) => message).join()).toMatch(expected);
  });
});

it.each([
  [8, "128Mi", "64MiB"],
  [10, "160Mi", "80MiB"],
])("gives the server memory for the base backups of %i clusters", async (count, limit, ofGo) => {
  const apps = Array.from({ length: count }, (_, index) => ({
    name: `wiki${index}`,
    image: "ghcr.io/me/wiki:1.4.2",
    site: "home",
    database: { site: "home" },
  }));
  const { requests } = await recordStack({ ...sectionsWith(), apps }, { postgres });
  const servers = requests.find(
    ({ kind, properties }) =>
      kind === "inputs" &&
      properties["kind"] === "DaemonSet" &&
      textAt(properties, "metadata", "name") === "archive",
  );
  const [server] = objectsAt(servers?.properties, "spec", "template", "spec", "containers");
  expect(textAt(server, "resources", "limits", "memory")).toBe(limit);
  expect(objectsAt(server, "env")).toContainEqual({ name: "GOMEMLIMIT", value: ofGo });
});

it("has the rclone of the image in its drills", () => {
  const module = readFileSync(path.join(root, "tools/go/rclone/go.mod"), "utf8");
  expect(module).toContain(`github.com/rclone/rclone v${tagOf(images.rclone)}\n`);
});

it("takes a base backup in the update from 0.8.0, although the bucket stays", () => {
  const state = JSON.parse(recordedText("09aa349a", "state.json")) as JsonObject;
  const resources = objectsAt(state, "deployment", "resources").map((resource) => {
    const inputs = objectAt(resource, "inputs");
    const place = objectAt(inputs, "spec", "configuration");
    const [, name = "", prefix = ""] =
      /^s3:\/\/(.+?)\/(.*)/.exec(textAt(place, "destinationPath")) ?? [];
    const store = objectStore({
      ...bucket,
      bucket: name,
      prefix,
      endpoint: textAt(place, "endpointURL"),
    });
    return {
      urn: textAt(resource, "urn"),
      before: { inputs },
      after: { inputs: name ? store : inputs },
    };
  });
  expect(movesArchive({ resources })).toBe(true);
});

describe("an archive of both forms, with the real rclone", () => {
  const at = (hour: number): string => new Date(Date.UTC(2_026, 10, 21, hour)).toISOString();
  let directory = "";
  // A folder stands in for the bucket.
  const client = new BucketClient({
    stack: "main",
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
    interruption: new AbortController().signal,
    run: (program, args, { env, variables, input } = {}) => {
      const local = { RCLONE_CONFIG_STORE_TYPE: "alias", RCLONE_CONFIG_STORE_REMOTE: directory };
      return run(program, args, { env: { ...env, ...variables, ...local }, input });
    },
  });
  const withKey = (key: string) => client.decrypted(bucket, () => Promise.resolve(key));
  const plan = async (key: string, until?: string) =>
    planTarget(await Archive.open(client.folder(bucket), withKey(key), "db"), { until });

  beforeAll(async () => {
    directory = mkdtempSync(path.join(tmpdir(), "archive-"));
    const clear: ArchiveFiles = { ...baseFiles(at(1), 1), ...segmentFile(1, [at(2)]) };
    for (const [name, content] of Object.entries(clear)) {
      const file = path.join(directory, "backups/postgres/db", name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
    const decrypted = withKey("key");
    for (const [name, content] of Object.entries(segmentFile(2, [at(3), at(4)])))
      await decrypted.write(`db/${name}`, content);
  });

  afterAll(() => {
    rmSync(directory, { recursive: true });
  });

  it("reaches an encrypted commit from an unencrypted base backup", async () => {
    const [file = ""] = globSync(`${directory}/**/*2.gz.bin`);
    expect(readFileSync(file).toString("latin1", 0, 6)).toBe("RCLONE");
    expect(await plan("key")).toMatchObject({ time: at(4), target: { backupID: baseIdOf(at(1)) } });
  });

  it("records a test only if it has restored an encrypted base backup", async () => {
    const decrypted = withKey("key");
    for (const [name, content] of Object.entries(baseFiles(at(3), 2)))
      await decrypted.write(`tested/${name}`, content);
    for (const [name, content] of Object.entries(baseFiles(at(1), 1)))
      await client.folder(bucket).write(`tested/${name}`, content);
    const archive = await Archive.open(client.folder(bucket), decrypted, "tested");
    const context = { bucket: client, cluster: { ask: () => Promise.resolve({}) } };
    const isRecordedAfter = async (time: string): Promise<boolean> => {
      const target = { backupID: baseIdOf(time) };
      await recordTest(context as never, { id: time, time, archive, bucket, target });
      return (await client.folder(bucket).names("tested")).includes(testedFile);
    };
    expect([await isRecordedAfter(at(1)), await isRecordedAfter(at(3))]).toEqual([false, true]);
  });

  it("fails with another key, and does not end at the unencrypted files", async () => {
    await expect(plan("another")).rejects.toThrow(
      /2\.gz\.bin: cannot be decrypted.*hybrid:keyNumbers/,
    );
  });
});

describe("the doctor", () => {
  afterEach(closeFakes);

  const secrets = {
    "hybrid:backupAccessKeyId": { value: "key-id", secret: true },
    "hybrid:backupSecretKey": { value: "key-secret", secret: true },
  };
  const base = "base/20261121T010000/data.tar.gz";
  it.each([
    [[`postgres-pg18/${base}`], /PROBLEM .*postgres-pg18[^]*passed a test[^]*hybrid backup --test/],
    [
      [`postgres-pg18/${base}`, `postgres-pg18/${testedFile}`],
      /ok .*postgres-pg18[^]*by the retention/,
    ],
    [[`postgres-pg17/${base}`], /PROBLEM .*postgres-pg17[^]*never expire/],
    [[`postgres-pg18/${base}.bin`], /^(?![^]*unencrypted)[^]*no problems found/],
  ])("judges the files %j", async (files, expected) => {
    const stored = new StoredObjects();
    for (const file of files) stored.objects[`postgres/${file}`] = new Date();
    const pulumi = pulumiOf(await FakeCluster.start()) as Exclude<FakeProgram, "real">;
    const { stdout } = await runHybrid("doctor --only postgres", {
      directory: fakeProject({ "Pulumi.main.yaml": fakeStackFile({ postgres: { backup } }) }),
      programs: {
        pulumi: (args, ...rest) =>
          args[0] === "config" ? { stdout: JSON.stringify(secrets) } : pulumi(args, ...rest),
        kubectl: () => ({ code: 1 }),
        rclone: stored.rclone,
      },
    });
    expect(stdout).toMatch(expected);
  });
});
