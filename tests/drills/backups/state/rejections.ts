import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type Archive, readArchive, writeArchive } from "../../../../cli/backups/state/archive";
import { authenticated, passphrasesOf } from "../../../../cli/backups/state/authentication";
import { checksumOf } from "../../../../cli/base/files/checksum";
import { objectPath } from "../../../../cli/backups/state/objectName";
import { decrypt, encrypt, readIdentities } from "../../../../cli/backups/state/encryption";
import { PulumiCli } from "../../../../base/pulumi/cli";
import type { DaemonStage } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { attempt, type Finished, run } from "../../grounds/daemons/command";
import * as state from "./stage";

/** Writes a changed copy of the newest backup to a new remote. */
async function remoteWith(
  change: (archive: Archive) => Partial<Archive>,
  corrupt = (ciphertext: Buffer): Buffer => ciphertext,
): Promise<string> {
  const identities = await readIdentities(readFileSync(state.places.identity, "utf8"));
  const newest = path.join(state.places.remote, state.backups().at(-1) ?? "");
  const archive = readArchive(await decrypt(readFileSync(newest), identities));
  const changes = change(archive);
  const edited = { ...archive, ...changes };
  // Unless the change is about the HMAC, the owner has created the copy.
  const changed =
    "hmac" in changes
      ? edited
      : ((await authenticated(edited, passphrasesOf(".", "prod"), new PulumiCli())) ?? edited);
  const { ciphertext } = await encrypt(writeArchive(changed), [
    await state.recipientOf(state.places.identity),
  ]);
  const remote = mkdtempSync(`${state.places.remote}-`);
  const file = path.join(remote, objectPath({ ...changed, checksum: checksumOf(ciphertext) }));
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, corrupt(ciphertext));
  return remote;
}

const withPendingOperation = ({ state: text }: Archive): Partial<Archive> => {
  const document = JSON.parse(text) as { readonly deployment: object };
  const type = "random:index/randomPassword:RandomPassword";
  const resource = { urn: `urn:pulumi:prod::drill::${type}::half`, type, custom: true };
  const pending = { pending_operations: [{ type: "creating", resource }] };
  const deployment = { ...document.deployment, ...pending };
  return { state: JSON.stringify({ ...document, deployment }) };
};

type Rejection = readonly [
  name: string,
  restore: () => Promise<Finished>,
  messages: readonly string[],
];

/** Restores a changed copy of the newest backup. */
const restoreChanged =
  (...change: Parameters<typeof remoteWith>) =>
  async (): Promise<Finished> =>
    state.restore("--remote", await remoteWith(...change));

/** The messages that the runbook explains, and two common mistakes. */
const rejections: readonly Rejection[] = [
  [
    "another identity",
    async () => {
      await run("age-keygen", ["--output", "other.txt"]);
      return state.restore("--identity", "other.txt");
    },
    ["no given identity can decrypt it", "--identity <file>"],
  ],
  [
    "corrupted backup",
    restoreChanged(
      () => ({}),
      (ciphertext) => ciphertext.subarray(0, -1),
    ),
    ["is corrupted", "--at "],
  ],
  [
    "forged backup",
    restoreChanged(({ files, hmac }) => ({ files: { ...files, "more.js": "" }, hmac })),
    ["is forged", "--at "],
  ],
  [
    "renamed stack",
    restoreChanged(() => ({ stack: "old" })),
    ["hybrid state restore --stack old", "pulumi stack rename prod --stack old"],
  ],
  [
    "older Pulumi CLI",
    restoreChanged(() => ({ pulumiVersion: "3.999.0" })),
    ["the backup was created by Pulumi 3.999.0", "get.pulumi.com"],
  ],
  [
    "pending operation",
    restoreChanged(withPendingOperation),
    ["RandomPassword::half", "--forget-pending && hybrid recover --stack prod"],
  ],
  [
    "stack file of another stack",
    async () => {
      writeFileSync(state.stackFile, "encryptionsalt: v1:AAAAAAAAAAA=:v1:AAAA:AAAA\n");
      const finished = await state.restore();
      rmSync(state.stackFile);
      return finished;
    },
    ["encrypted with another key", "mv Pulumi.prod.yaml Pulumi.prod.yaml.other"],
  ],
  [
    "wrong passphrase",
    () => attempt("env", ["PULUMI_CONFIG_PASSPHRASE=wrong", ...state.restoreCommand()]),
    ["incorrect passphrase", "Set PULUMI_CONFIG_PASSPHRASE"],
  ],
  [
    "unknown remote",
    () => state.restore("--remote", "unknown:backups"),
    ["didn't find section in config file"],
  ],
];

export const rejected: Drill<DaemonStage> = {
  name: "rejected restores",
  description: "a restore that cannot succeed changes nothing and prints the next command",
  run: async (context) => {
    const expected = await state.decryptedState();
    await state.backUp();
    state.loseEverything();
    for (const [name, restore, messages] of rejections) {
      await context.step(name, async () => {
        const { code, stderr } = await restore();
        context.check("exit code", code, 1);
        const missing = messages.filter((message) => !stderr.includes(message));
        context.check("message", missing.length === 0 ? "" : stderr, "");
        context.check("a stack exists", state.hasStack(), false);
      });
    }
    await context.step("options that the messages name", async () => {
      const ofFormat1 = { content: undefined, hmac: undefined };
      const remote = await remoteWith((one) => ({ ...withPendingOperation(one), ...ofFormat1 }));
      const options = ["--remote", remote, "--forget-pending"];
      const { stderr: unasked } = await state.restore(...options);
      context.check(
        "format 1 without its option",
        unasked.includes("--allow-unauthenticated"),
        true,
      );
      context.check("a stack exists", state.hasStack(), false);
      const { code, stdout } = await state.restore(...options, "--allow-unauthenticated");
      context.check("exit code of format 1 with --forget-pending", code, 0);
      context.check("its warning", stdout.includes("is not authenticated"), true);
      const stackFile = readFileSync(state.stackFile);
      await state.deploy("third");
      writeFileSync(state.stackFile, stackFile);
      const { stderr } = await state.restore();
      context.check("a stack with other resources", stderr.includes("--replace"), true);
      context.check("exit code with --replace", (await state.restore("--replace")).code, 0);
      context.check("resources and secrets", await state.decryptedState(), expected);
    });
  },
};
