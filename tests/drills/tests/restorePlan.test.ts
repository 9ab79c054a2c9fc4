import { randomInt } from "node:crypto";
import path from "node:path";
import type { BucketContext } from "../../../cli/backups/loss/loss";
import { repositoriesOf } from "../../../cli/backups/recovery/repositories";
import { extended } from "../../../cli/stack/context";
import { clientCredentials } from "../../../platform/backups/components/credentials";
import { run } from "../../../base/processes";
import type { Settings } from "../../../config/sections/settings";
import { fakeContext } from "../../support/runHybrid";
import { waitFor } from "../grounds/daemons/command";
import { programOf } from "../grounds/daemons/prerequisites";
import { DrillBucket } from "../grounds/cluster/bucket";
import { putRepository } from "../grounds/cluster/snapshot";

/* The plan of a restore reads the bucket with the real restic and rclone. */

let bucket: DrillBucket;

function contextWith(key: string): BucketContext {
  const appBackups = { bucket: "drill", prefix: "apps", endpoint: bucket.endpoint, region: "a" };
  const PATH = [path.dirname(programOf("../restic/bin/restic")), process.env["PATH"]].join(":");
  const context = fakeContext({
    settings: { appBackups } as Settings,
    secrets: () => Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
    run: (program, args, options) =>
      run(program, args, { ...options, env: { ...options?.env, ...options?.variables, PATH } }),
  });
  return extended(context, {
    identity: undefined,
    archiveKey: undefined,
    repositoryKeys: { key, oldPassword: "" },
  });
}

const snapshots = async (key = "key") => (await repositoriesOf(contextWith(key))).snapshots("wiki");

beforeAll(async () => {
  bucket = new DrillBucket(`127.${randomInt(100, 250)}.${randomInt(256)}.250:9440`);
  await waitFor(
    () => bucket.keys("").then(Boolean),
    () => "the bucket does not respond",
  );
  await putRepository(bucket, "apps/_repositories/wiki", clientCredentials("key", "wiki").password);
  process.env["RESTIC_PASSWORD_FILE"] = "/of/the/owner";
});

afterAll(() => {
  delete process.env["RESTIC_PASSWORD_FILE"];
  bucket.close();
});

it("lists a snapshot with its size and its volumes, and writes nothing", async () => {
  const before = await bucket.keys("");
  const found = await snapshots();
  const id = before.find((key) => key.includes("/snapshots/"))?.slice(-64);
  expect(found).toMatchObject([{ host: "app", backup: { id, sizeBytes: 4 } }]);
  expect(await found[0]?.claimsAmong(["data", "newer"])).toEqual(["data"]);
  expect(await bucket.keys("")).toEqual(before);
});

it("names a wrong key", async () => {
  await expect(snapshots("another")).rejects.toThrow(
    "drill/apps/_repositories/wiki: restic cannot read it, got wrong password or no key found. Fix: use the state",
  );
});

it("does not take the snapshot before a damaged one", async () => {
  const file = `snapshots/${"0".repeat(64)}`;
  await bucket.request("PUT", `apps/_repositories/wiki/${file}`, "damaged");
  await expect(snapshots()).rejects.toThrow(`restic cannot read ${file}. Fix:`);
});
