import { existsSync, readFileSync } from "node:fs";
import { messageOf } from "../../config/messageOf";
import { PulumiCli } from "../../config/pulumi/cli";
import { runPulumi } from "../../config/pulumi/process";
import { decodeText } from "../../config/stackText";
import type { Invocation } from "../commandLine/definition";
import { exitCodes } from "../commandLine/exitCodes";
import { identityFile } from "../shared/passphrase";
import { backUp } from "./backUp";
import { BackupError } from "./backupError";
import { readIdentities } from "./encryption";
import { Remote } from "./remote";
import { restore } from "./restore";
import { parseTime } from "./restoreTime";
import { loadSettings } from "./settings";

/** An empty stack means all stacks. */
type Request<Options> = Pick<
  Invocation<Options & { readonly remote?: string | undefined }>,
  "directory" | "stack" | "options"
>;

interface RestoreOptions {
  readonly identity?: string | undefined;
  readonly at?: string | undefined;
  readonly replace?: boolean;
  readonly forgetPending?: boolean;
}

const log = (line: string): void => void process.stdout.write(`${line}\n`);

export async function runBackup({ directory, stack, options }: Request<object>): Promise<number> {
  const settings = await loadSettings(directory, options, "backup");
  await backUp(
    { pulumi: new PulumiCli(), remote: new Remote(settings.remote), settings, directory, log },
    stack === "" ? undefined : stack,
  );
  return exitCodes.success;
}

export async function runList({
  directory,
  options,
}: Request<{ readonly json?: boolean }>): Promise<number> {
  const settings = await loadSettings(directory, options, "list");
  const backups = (await new Remote(settings.remote).list()).map(
    ({ time, project, stack, sizeBytes, isVerified }) => ({
      time,
      project,
      stack,
      sizeBytes,
      isVerified,
    }),
  );
  if (options.json === true) {
    log(JSON.stringify(backups, null, 2));
    return exitCodes.success;
  }
  for (const { time, project, stack, sizeBytes, isVerified } of backups) {
    const note = isVerified ? "" : "  not verified: the upload failed or is still running";
    log(`${time.toISOString()}  ${project}/${stack}  ${sizeBytes} bytes${note}`);
  }
  return exitCodes.success;
}

function identityProblems(file: string): readonly string[] {
  if (file === "") {
    return [
      "--identity: missing. Fix: --identity <file>, with the identity file of one of the recipients",
    ];
  }
  if (existsSync(file)) return [];
  return [`--identity: expected an existing file, got "${file}". Fix: correct the path`];
}

export async function runRestore(request: Request<RestoreOptions>): Promise<number> {
  const { directory, stack, options } = request;
  const identity = options.identity ?? [identityFile(directory)].find(existsSync) ?? "";
  const at = parseTime(options.at);
  const problems = [
    ...(stack === "" ? ["--stack: missing. Fix: --stack <name>"] : []),
    ...identityProblems(identity),
    ...(at instanceof Date ? [] : [at.problem]),
  ];
  const settings = await loadSettings(directory, options, "restore", problems);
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
      replaces: options.replace ?? false,
      forgetsPending: options.forgetPending ?? false,
    },
    { pulumi: new PulumiCli(), remote: new Remote(settings.remote), directory, log },
  );
  return previewRestored(stack);
}

/** Runs a preview. It shows what changed in the program or the cluster after the backup. */
async function previewRestored(stack: string): Promise<number> {
  log("running a preview …");
  const args = ["preview", "--expect-no-changes", "--diff", "--color=never"];
  const { code, stdout, stderr } = await runPulumi(args, { stack });
  if (code === 0) {
    log("the preview has no changes");
    return exitCodes.success;
  }
  process.stdout.write(stdout);
  process.stderr.write(stderr);
  process.stderr.write(
    `The state of '${stack}' is restored, but the preview above shows changes or an error. It shows what\n` +
      "changed in the program or the cluster after the backup. If it creates resources that already exist:\n" +
      `  hybrid recover --stack ${stack}\n`,
  );
  return exitCodes.incomplete;
}
