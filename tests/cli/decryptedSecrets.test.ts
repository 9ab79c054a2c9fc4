import { decryptedSecrets } from "../../cli/stack/decryptedSecrets";
import { PassphraseCipher } from "../../base/secrets/passphraseCipher";
import { closeFakes, fakeProject } from "../support/fakeCluster";
import { fakeContext, fakeMachine } from "../support/runHybrid";

const cipher = new PassphraseCipher("right");
const secure = `{ secure: "${cipher.encrypt("own\n")}" }`;
const ofPulumi = { hcloudToken: "of Pulumi" };

afterEach(() => {
  closeFakes();
  delete process.env["PULUMI_CONFIG_PASSPHRASE"];
});

it.each([
  ["right", `  apps:key: ${secure}`, { hcloudToken: "own\n", "apps:key": "own\n" }],
  ["wrong", "", ofPulumi],
  ["right", `  hybrid:cluster: { name: ${secure} }`, ofPulumi],
  ["right", "  apps:key: { secure: damaged }", ofPulumi],
  ["right", "environment: [shared]", ofPulumi],
])(
  "with the %s passphrase, decrypts a file itself or asks Pulumi (%#)",
  async (passphrase, more, expected) => {
    process.env["PULUMI_CONFIG_PASSPHRASE"] = passphrase;
    const text = `encryptionsalt: ${cipher.encryptionSalt}\nconfig:\n  hybrid:hcloudToken: ${secure}\n${more}\n`;
    const stdout = JSON.stringify({ "hybrid:hcloudToken": { value: "of Pulumi", secret: true } });
    const context = fakeContext(
      { directory: fakeProject({ "Pulumi.test.yaml": text }) },
      fakeMachine({ programs: { pulumi: () => ({ stdout }) } }),
    );
    expect(await decryptedSecrets(context)).toEqual(expected);
  },
);
