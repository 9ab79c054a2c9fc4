import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { PassphraseCipher } from "../../../../base/secrets/passphraseCipher";
import { outputOf } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { images } from "../../../../platform/features/postgres/chart";
import { exampleInput } from "../../../support/examples";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { type Conversation, hybrid as start, shell } from "../../harness/hybrid";
import { backupSecretKeys } from "../../../../config/names/coreSecrets";
import { fullKey } from "../../../../config/file/configKeys";
import { idleCron } from "../../grounds/idleCron";
import { bucketKey, bucketName, endpoint } from "./s3Server";

export const nodeName = "home-0";
export const tenant = "alice";

/** The example `one-vm`, with one setting for all backups. */
export const sections = {
  ...exampleInput("one-vm"),
  backup: { bucket: bucketName, endpoint, cron: idleCron },
  apps: [
    {
      name: "wiki",
      image: images.postgres,
      user: 26,
      command: ["sh", "-c", "trap exit TERM; sleep 99999 & wait"],
      volumes: { "/data": 1 },
      database: "postgres",
      bucket: true,
    },
  ],
  tenants: [{ name: tenant, memoryGiB: 1, storageGiB: 10 }],
  selfService: {},
};

/** The secrets of the stack file. */
export const secrets = Object.fromEntries(backupSecretKeys.map((key) => [fullKey(key), bucketKey]));

/** `/run` is the drill's own. */
export const directory = "/run/project";
const passphrase = "drill";

export const variables = {
  PULUMI_HOME: `${directory}/.pulumi`,
  PULUMI_BACKEND_URL: `file://${directory}`,
  PULUMI_CONFIG_PASSPHRASE: passphrase,
  PULUMI_SKIP_UPDATE_CHECK: "true",
  KUBECACHEDIR: "/run/kubectl",
};

/** Writes the owner's project, in which the commands find the stack file and the key of the bucket. */
export async function writeProject(written: object = sections): Promise<void> {
  const cipher = new PassphraseCipher(passphrase);
  const secure = { secure: cipher.encrypt(bucketKey) };
  const values = { ...written, backupAccessKeyId: secure, backupSecretKey: secure };
  const config = Object.fromEntries(
    Object.entries(values).map(([key, value]) => [`hybrid:${key}`, value]),
  );
  const stack = { encryptionsalt: cipher.encryptionSalt, config };
  const files = {
    "package.json": "{}",
    "Pulumi.yaml": "name: hybrid\nruntime: nodejs\n",
    "Pulumi.drill.yaml": stringify(stack, { aliasDuplicateObjects: false }),
  };
  mkdirSync(directory);
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  symlinkSync(path.join(root, ".tools"), path.join(directory, ".tools"));
  const env = { ...process.env, ...variables };
  await outputOf(programOf("pulumi"), ["stack", "init", "drill"], { cwd: directory, env });
}

/**
 * Runs a command in the project, and checks its exit code.
 *
 * @param at what the owner does once a text appears. With it, the command runs on a terminal
 * @returns its output
 */
export function hybrid(
  context: Context,
  line: string,
  expectedCode = 0,
  at?: Conversation["at"],
): Promise<string> {
  return context.step(`${at ? "on a terminal: " : ""}hybrid ${line}`, async () => {
    const conversation = {
      cwd: directory,
      variables: { ...variables, KUBECONFIG: context.stage.kubeconfigFile },
    };
    const { code, output } = await (at
      ? start(line.split(" "), { ...conversation, isTerminal: true, at })
      : shell(`hybrid ${line}`, conversation));
    console.log(output.replaceAll("\r", "").replaceAll(/^/gm, "    | "));
    context.check("exit code", code, expectedCode);
    if (at) {
      const missing = Object.keys(at).filter((text) => !output.includes(text));
      context.check("texts that did not appear", missing, []);
    }
    return output;
  });
}
