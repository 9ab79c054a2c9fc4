import { decryptedState } from "../../cli/stack/state/decryptedState";
import { runPulumi } from "../../config/base/pulumi/process";
import { type ExportedState, parseState, signatureKey } from "../../config/base/pulumi/state";
import { PassphraseCipher } from "../../config/base/secrets/passphraseCipher";
import { valueAt } from "../../config/base/values";
import { EngineProject } from "../support/engine";
import { recordedText } from "../support/recordedState";

const { deployment } = parseState(recordedText("fe4f3618-machine", "state.json"));
const salt = String(valueAt(deployment, "secrets_providers", "state", "salt"));
const secret = (ciphertext: string) => ({
  [signatureKey]: "1b47061264138c4ac30d75fd1eb44270",
  ciphertext,
});
const nested = new PassphraseCipher("recorded", salt).encrypt(
  JSON.stringify({ inner: secret('"<ä>"') }),
);

const project = EngineProject.ofProgram();
const start = jest.fn(runPulumi);

function pulumiWith(PULUMI_CONFIG_PASSPHRASE: string, ciphertext: string) {
  const [first, ...others] = deployment.resources;
  const resources = [{ ...first, outputs: { added: secret(ciphertext) } }, ...others];
  project.writeState("prod", { ...deployment, resources });
  Object.assign(process.env, { PULUMI_CONFIG_PASSPHRASE });
  start.mockClear();
  return project.cli("prod", { PULUMI_CONFIG_PASSPHRASE }).with({ start });
}

afterAll(() => {
  project.dispose();
  delete process.env["PULUMI_CONFIG_PASSPHRASE"];
});

/** Go escapes more characters in JSON. */
const parsed = (json: string): unknown =>
  JSON.parse(json, (key, value: unknown) => (key === "plaintext" ? parsed(String(value)) : value));
const resourcesOf = (state: ExportedState): unknown =>
  parsed(JSON.stringify(state.deployment.resources));

it("decrypts as Pulumi does, with one start that derives no key", async () => {
  const pulumi = pulumiWith("recorded", nested);
  const state = await decryptedState(pulumi);
  expect(start.mock.calls.map(([args]) => args)).toEqual([["stack", "export"]]);
  expect(resourcesOf(state)).toEqual(resourcesOf(await pulumi.decryptedState()));
});

it.each([
  ["a wrong passphrase", "wrong", nested],
  ["a corrupted secret", "recorded", "v1:corrupted"],
])("lets Pulumi explain %s", async (_, passphrase, ciphertext) => {
  await expect(decryptedState(pulumiWith(passphrase, ciphertext))).rejects.toThrow(
    /--show-secrets.* failed/,
  );
});
