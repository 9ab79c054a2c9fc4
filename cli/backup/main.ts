import { existsSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { messageOf } from "../../config/messageOf";
import { decodeText } from "../../config/stackText";
import { runMain } from "../shared/command";
import { backUp } from "./backUp";
import { BackupError } from "./backupError";
import { readIdentities } from "./encryption";
import { pulumiCli } from "./pulumiCli";
import { Remote } from "./remote";
import { restore } from "./restore";
import { parseTime } from "./restoreTime";
import { loadSettings } from "./settings";

/*
 * `make state-backup`, `state-backups` and `state-restore`, or `node start.js cli/backup/main.ts` in the
 * directory of Pulumi.yaml. Exit code 0: success; 1: error; 2: restored, but the preview shows changes.
 */

const usage = `usage: node start.js cli/backup/main.ts
  backup  [--stack <name>] [--remote <remote>]
  list    [--remote <remote>]
  restore --stack <name> --identity <file> [--at <time>] [--remote <remote>]
          [--replace] [--forget-pending]`;

const previewHasChanges = 2;

const log = (line: string): void => void process.stdout.write(`${line}\n`);

function parseArguments(args: readonly string[]) {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        stack: { type: "string" },
        remote: { type: "string" },
        at: { type: "string" },
        identity: { type: "string" },
        replace: { type: "boolean" },
        "forget-pending": { type: "boolean" },
      },
    });
    const [command, ...more] = positionals;
    if (more.length > 0) throw new BackupError(`unexpected argument, got '${more.join(" ")}'`);
    return { ...values, command };
  } catch (error) {
    throw new BackupError(`${messageOf(error)}\n${usage}`);
  }
}

type Arguments = ReturnType<typeof parseArguments>;

async function runBackup({ stack, remote }: Arguments): Promise<number> {
  const directory = process.cwd();
  const settings = await loadSettings(directory, { remote }, "backup");
  await backUp(
    { pulumi: pulumiCli, remote: new Remote(settings.remote), settings, directory, log },
    stack === "" ? undefined : stack,
  );
  return 0;
}

async function runList({ remote }: Arguments): Promise<number> {
  const settings = await loadSettings(process.cwd(), { remote }, "list");
  const backups = await new Remote(settings.remote).list();
  for (const { time, project, stack, sizeBytes, isVerified } of backups) {
    const note = isVerified ? "" : "  not verified: the upload failed or is still running";
    log(`${time.toISOString()}  ${project}/${stack}  ${sizeBytes} bytes${note}`);
  }
  return 0;
}

function identityProblems(file: string): readonly string[] {
  if (file === "") {
    return [
      "IDENTITY: missing. Fix: IDENTITY=<file>, with the identity file of one of the recipients",
    ];
  }
  if (existsSync(file)) return [];
  return [`IDENTITY: expected an existing file, got "${file}". Fix: correct the path`];
}

async function runRestore(args: Arguments): Promise<number> {
  const directory = process.cwd();
  const { stack = "", identity = "" } = args;
  const at = parseTime(args.at);
  const problems = [
    ...(stack === "" ? ["STACK: missing. Fix: STACK=<name>"] : []),
    ...identityProblems(identity),
    ...(at instanceof Date ? [] : [at.problem]),
  ];
  const settings = await loadSettings(directory, args, "restore", problems);
  if (!(at instanceof Date)) throw new BackupError(at.problem);
  const identities = await readIdentities(decodeText(readFileSync(identity))).catch(
    (error: unknown) => {
      throw new BackupError(`${identity}: ${messageOf(error)}`);
    },
  );
  await restore(
    {
      stack,
      identities,
      at,
      replaces: args.replace ?? false,
      forgetsPending: args["forget-pending"] ?? false,
    },
    { pulumi: pulumiCli, remote: new Remote(settings.remote), directory, log },
  );
  return previewRestored(stack);
}

/** Runs a preview. It shows what changed in the program or the cluster after the backup. */
async function previewRestored(stack: string): Promise<number> {
  log("running a preview …");
  const args = ["preview", "--stack", stack, "--expect-no-changes", "--diff"];
  const { code, stdout, stderr } = await pulumiCli.run(args);
  if (code === 0) {
    log("the preview has no changes");
    return 0;
  }
  process.stdout.write(stdout);
  process.stderr.write(stderr);
  process.stderr.write(
    `The state of '${stack}' is restored, but the preview above shows changes or an error. It shows what\n` +
      "changed in the program or the cluster after the backup. If it creates resources that already exist:\n" +
      `  make recover STACK=${stack}\n`,
  );
  return previewHasChanges;
}

const commands: Readonly<Record<string, (args: Arguments) => Promise<number>>> = {
  backup: runBackup,
  list: runList,
  restore: runRestore,
};

runMain(async () => {
  const args = parseArguments(process.argv.slice(2));
  const run = commands[args.command ?? ""];
  if (run === undefined) {
    throw new BackupError(`unknown command, got '${args.command ?? ""}'\n${usage}`);
  }
  return run(args);
});
