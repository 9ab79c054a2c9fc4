import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ageKey, ageKeyPair } from "../../../base/secrets/ageIdentity";
import { type Json, objectsAt, textAt } from "../../../base/json";
import { deriveKey } from "../../../base/secrets/derive";
import { run, runSync } from "../../../base/processes";
import { toStrings } from "../../../base/values";
import { opened } from "../dns/recordedDns";
import { recordWithBackup, snapshotSettings } from "./recordedSnapshots";

const own = ageKeyPair("ab".repeat(32));
const derived = ageKeyPair(deriveKey("seed", ...ageKey).toString("hex"));

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-seal-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

test.each([
  ["the identity of the seed", [], derived],
  ["a further recipient", [own.recipient], own],
])("with hybrid:backup, age decrypts a snapshot with %s", async (_, recipients, { identity }) => {
  const resources = await recordWithBackup({ ...snapshotSettings, recipients }, "seed");
  const inputsOf = (name: string) =>
    opened(resources.find((one) => one.name === name)?.inputs) as Json;
  const pod = ["spec", "jobTemplate", "spec", "template", "spec", "initContainers"];
  const [, seal = {}] = objectsAt(inputsOf("etcd-job"), ...pod);
  const variable = objectsAt(seal, "env").at(-1) ?? {};
  const key = textAt(variable, "valueFrom", "secretKeyRef", "key");
  const env = {
    ...process.env,
    [textAt(variable, "name")]: textAt(inputsOf("etcd-recipient"), "stringData", key),
  };
  writeFileSync(path.join(directory, "etcd.snapshot"), "objects");
  const script = toStrings(seal["command"]).at(-1)?.replaceAll("/snapshot", directory);
  expect(runSync("sh", ["-c", script ?? ""], { env }).stderr).toBe("");
  const [file = ""] = readdirSync(directory);
  const decrypt = ["--decrypt", "--identity", "-", path.join(directory, file)];
  expect((await run("age", decrypt, { input: identity })).stdout).toBe("objects");
});
