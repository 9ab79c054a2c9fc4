import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { askBackup } from "../../../cli/commands/init/backup";
import { StackDocument } from "../../../cli/commands/init/stackDocument";
import { Interview } from "../../../cli/deploy/interview/interview";
import type { AnswerOptions } from "../../../cli/deploy/interview/questions";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { certificateAuthority } from "../../support/controlPlanes";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-init-backup-"));

beforeAll(async () => {
  const { certificatePem, privateKeyPem } = await certificateAuthority();
  writeFileSync(path.join(directory, "nas.crt"), certificatePem);
  writeFileSync(path.join(directory, "nas.key"), privateKeyPem);
});

afterAll(() => {
  rmSync(directory, { recursive: true });
});

async function settingsFor(options: AnswerOptions) {
  const interview = new Interview({
    dialog: { say: jest.fn(), show: jest.fn(), warn: jest.fn() },
    options: { backupBucket: "all", ...options },
    env: { BACKUP_ACCESS_KEY_ID: "id", BACKUP_SECRET_KEY: "key" },
    interruption: new AbortController().signal,
  });
  const document = new StackDocument("one-vm");
  await askBackup(interview, document, directory);
  return parseSettings(document.text(directory), "main", jest.fn(), directory, features);
}

it.each([
  ["fsn1.your-objectstorage.com", "fsn1"],
  ["https://s3.eu-central-003.backblazeb2.com/", "eu-central-003"],
  ["http://192.168.1.5:9000", "us-east-1"],
])("the region of %s is %s", async (backupEndpoint, region) => {
  expect((await settingsFor({ backupEndpoint })).backup).toMatchObject({ bucket: "all", region });
});

it.each([
  ["https://all.fsn1.your-objectstorage.com", "all"],
  ["fsn1.your-objectstorage.com/all", "s3://All/"],
])("takes %s and %s as a console shows them", async (backupEndpoint, backupBucket) => {
  expect((await settingsFor({ backupEndpoint, backupBucket })).backup).toMatchObject({
    endpoint: "https://fsn1.your-objectstorage.com",
    bucket: "all",
    region: "fsn1",
  });
});

it("takes the root of a NAS from a file, which reaches the backups", async () => {
  const { cluster } = await settingsFor({ backupEndpoint: "nas.lan", backupCaFile: "nas.crt" });
  expect(cluster.etcd.snapshots?.ca).toContain("BEGIN CERTIFICATE");
});

it.each<[AnswerOptions, string]>([
  [{ backupEndpoint: "https://nas.lan/all" }, "expected a URL without a path"],
  [{ backupEndpoint: "https://me:secret@nas.lan" }, "expected a URL without user, password"],
  [{ backupEndpoint: "nas.lan", backupCaFile: "nas.key" }, "got a private key"],
  [{ backupEndpoint: "nas.lan", backupBucket: "My Bucket" }, "--backup-bucket: expected"],
])("refuses %j", async (options, message) => {
  await expect(settingsFor(options)).rejects.toThrow(message);
});

it("refuses the file of a key in Windows-1252", async () => {
  const backupSecretKeyFile = path.join(directory, "key.txt");
  writeFileSync(backupSecretKeyFile, Buffer.from("Grüße-2026", "latin1"));
  await expect(settingsFor({ backupEndpoint: "nas.lan", backupSecretKeyFile })).rejects.toThrow(
    "--backup-secret-key-file: expected a text in UTF-8",
  );
});
