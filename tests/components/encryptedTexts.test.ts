import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { markEncryptedTexts } from "../../platform/apps/components/encryptedTexts";
import { escapeDollars } from "../../platform/apps/components/expansion";
import { derivedFrom } from "../../components/shared/kubernetes/encryptedInputs";
import { removeKubeconfigs } from "../../components/shared/kubernetes/leftKubeconfigs";
import { dummySetting, noteEncrypted } from "../../base/secrets/encryptedValues";
import { valueAt } from "../../base/values";
import { noteOtherSecrets } from "../../platform/stackFile/encryptedSettings";
import { encryptionChange } from "../../config/model/storage/diskEncryption";

const isSecret = async (input: unknown): Promise<boolean> =>
  pulumi.Output.isInstance(input) && (await pulumi.isSecret(input));

it.each(["4711", "a$$b", 'it\'s "long" \\ $$ enough\nfor two lines', "§§"])(
  "marks %j in each form in which an object has it, and no other text",
  async (value) => {
    noteEncrypted(value);
    const [transformation] = markEncryptedTexts({ env: { LICENCE: value } });
    const data = {
      pod: escapeDollars(value),
      shell: `printf %s '${value.replaceAll("'", String.raw`'\''`)}'`,
      other: "147110",
    };
    const args = { type: "kubernetes:core/v1:ConfigMap", props: { data }, opts: {} };
    const result = transformation?.(args as unknown as pulumi.ResourceTransformationArgs);
    const marks = Object.keys(data).map((key) => isSecret(valueAt(result?.props, "data", key)));
    expect(await Promise.all(marks)).toEqual([true, true, false]);
  },
);

it("marks a digest only if it comes from an encrypted value", async () => {
  noteEncrypted("pin");
  const digests = [{ file: "pin" }, { file: "spinach" }].map((files) => derivedFrom(files, "0f"));
  expect(await Promise.all(digests.map(isSecret))).toEqual([true, false]);
});

it("takes all passed-on values of a secret section as encrypted if no stack file shows which are", () => {
  noteOtherSecrets({ "hybrid:apps": JSON.stringify([{ name: "diary", args: ["--of-a-file"] }]) });
  expect(markEncryptedTexts({ args: ["--of-a-file"] })).toHaveLength(1);
  expect(markEncryptedTexts({ name: "diary" })).toEqual([]);
});

it("removes only the plugin's kubeconfigs of its own cluster", () => {
  const directory = mkdtempSync(path.join(tmpdir(), "kubeconfigs-"));
  const files = { kubeconfig123456: "ours", kubeconfig654321: "theirs", kubeconfig2: "ours" };
  for (const [name, authority] of Object.entries(files))
    writeFileSync(path.join(directory, name), `certificate-authority-data: ${authority}\n`);
  removeKubeconfigs("ours", directory);
  const left = readdirSync(directory).toSorted();
  rmSync(directory, { recursive: true });
  expect(left).toEqual(["kubeconfig2", "kubeconfig654321"]);
});

it("lets a command accept the encrypted passphrase of a disk, which it does not decrypt", () => {
  const withKey = (key: object) => [
    { kind: "VolumeConfig", name: "STATE", encryption: { keys: [{ ...key }] } },
  ];
  const passphrase = (text: string) => withKey({ static: { passphrase: text } });
  expect(encryptionChange(passphrase("old"), passphrase(dummySetting))).toBeUndefined();
  expect(encryptionChange(passphrase("old"), passphrase("new"))).toContain("only other keys");
  expect(encryptionChange(withKey({ nodeID: {} }), passphrase(dummySetting))).toBeDefined();
});
