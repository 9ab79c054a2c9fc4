import { signatureKey } from "../../base/pulumi/engineValues";
import { runPulumi } from "../../base/pulumi/process";
import { type ExportedState, parseState } from "../../base/pulumi/state";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { valueAt } from "../../base/values";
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
  start.mockClear();
  return project.cli("prod", { PULUMI_CONFIG_PASSPHRASE }).with({ start });
}

afterAll(() => {
  project.dispose();
});

/** Go escapes more characters in JSON. */
const parsed = (json: string): unknown =>
  JSON.parse(json, (key, value: unknown) => (key === "plaintext" ? parsed(String(value)) : value));
const resourcesOf = (state: ExportedState): unknown =>
  parsed(JSON.stringify(state.deployment.resources));

it("decrypts as Pulumi does, with one start that derives no key", async () => {
  const pulumi = pulumiWith("recorded", nested);
  const state = await pulumi.decryptedState();
  expect(start.mock.calls.map(([args]) => args)).toEqual([["stack", "export"]]);
  const shown = await pulumi.runOrFail(["stack", "export", "--show-secrets"]);
  expect(resourcesOf(state)).toEqual(resourcesOf(parseState(shown)));
});

it.each([
  ["a wrong passphrase", "wrong", nested],
  ["a corrupted secret", "recorded", "v1:corrupted"],
])("lets Pulumi explain %s", async (_, passphrase, ciphertext) => {
  await expect(pulumiWith(passphrase, ciphertext).decryptedState()).rejects.toThrow(
    /--show-secrets.* failed/,
  );
});
