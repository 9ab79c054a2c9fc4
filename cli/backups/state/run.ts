import { existsSync, readFileSync } from "node:fs";
import { messageOf } from "../../../config/messageOf";
import { PulumiCli } from "../../../config/pulumi/cli";
import { runPulumi } from "../../../config/pulumi/process";
import { stackNames } from "../../../config/stackNames";
import { decodeText } from "../../../config/stackText";
import type { Invocation } from "../../stack/command";
import { exitCodes } from "../../base/command/exitCodes";
import { confirm } from "../../base/terminal/confirm";
import { identityFile } from "../../stack/passphrase";
import { parseSheet, sheetFile, sheetSources } from "../sheet/sheet";
import { type OwnerKeys, passphrasesOf } from "./authentication";
import { backUp } from "./backUp";
import { BackupError } from "../../stack/bucket/backupError";
import { type Destinations, destinationsOf, listBackups, remoteDestinations } from "./destinations";
import { readIdentities } from "./encryption";
import { restore } from "./restore";
import { parseTime } from "../../base/time";
import { loadSettings, type Settings } from "./settings";
import { hasBucket } from "./stackBucket";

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

/** The stacks with `hybrid:backup`, of those that a request selects. */
const withBucket = ({ directory, stack }: Request<object>): readonly string[] =>
  (stack === "" ? stackNames(directory) : [stack]).filter((one) => hasBucket(directory, one));

const optionsOf = (request: Request<object>) => ({
  remote: request.options.remote,
  hasBucket: withBucket(request).length > 0,
});

export async function runBackup(request: Request<object>): Promise<number> {
  const { directory, stack } = request;
  const settings = await loadSettings(directory, optionsOf(request), "backup");
  await backUp(
    {
      pulumi: new PulumiCli(),
      recipients: settings.recipients,
      destinationsOf: (name) => destinationsOf(directory, name, settings),
      directory,
      log,
    },
    stack === "" ? undefined : stack,
  );
  return exitCodes.success;
}

export async function runList(request: Request<{ readonly json?: boolean }>): Promise<number> {
  const { directory, options } = request;
  const settings = await loadSettings(directory, optionsOf(request), "list");
  const buckets = await Promise.all(
    withBucket(request).map((stack) =>
      destinationsOf(directory, stack, { ...settings, remote: undefined }),
    ),
  );
  const listed = await listBackups({
    all: [...remoteDestinations(settings), ...buckets.flatMap(({ all }) => all)],
    problems: buckets.flatMap(({ problems }) => problems),
  });
  if (listed.errors.length > 0 && listed.backups.length === 0) {
    throw new BackupError(listed.errors.join("\n"));
  }
  const backups = listed.backups.map(
    ({ time, project, stack, sizeBytes, isVerified, destination }) => ({
      time,
      project,
      stack,
      sizeBytes,
      isVerified,
      destination: destination.store.root,
    }),
  );
  if (options.json === true) log(JSON.stringify(backups, null, 2));
  for (const one of options.json === true ? [] : backups) {
    const { time, project, stack, sizeBytes, isVerified, destination } = one;
    const place = settings.usesBucket ? `  ${destination}` : "";
    const note = isVerified ? "" : "  not verified: the upload failed or is still running";
    log(`${time.toISOString()}  ${project}/${stack}  ${sizeBytes} bytes${place}${note}`);
  }
  for (const error of listed.errors) process.stderr.write(`warning: ${error}\n`);
  return listed.errors.length === 0 ? exitCodes.success : exitCodes.incomplete;
}

/** The sheet in `keys/`, unless it is incomplete. */
export function storedSheet(directory: string, stack: string) {
  try {
    return parseSheet(readFileSync(sheetFile(directory, stack), "utf8"));
  } catch {
    return undefined;
  }
}

/** Where the backups of a stack are, and what authenticates them. */
export async function restoreAccess(
  directory: string,
  stack: string,
  settings: Settings,
): Promise<{ readonly sources: Destinations; readonly keys: OwnerKeys }> {
  const sheet = storedSheet(directory, stack);
  const found = await destinationsOf(directory, stack, settings);
  // Another secrets provider decrypts the key of the bucket only for a stack that exists.
  const sources =
    found.problems.length > 0 && sheet?.bucket !== undefined
      ? { all: [...found.all, ...sheetSources(sheet)], problems: [] }
      : found;
  const keys = {
    passphrases: passphrasesOf(directory, stack),
    authenticationKey: sheet?.authenticationKey,
  };
  return { sources, keys };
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
  const settings = await loadSettings(directory, optionsOf(request), "restore", problems);
  if (!(at instanceof Date)) throw new BackupError(at.problem);
  const identities = await readIdentities(decodeText(readFileSync(identity))).catch(
    (error: unknown) => {
      throw new BackupError(`${identity}: ${messageOf(error)}`);
    },
  );
  const { sources, keys } = await restoreAccess(directory, stack, settings);
  const ask = (question: string) => confirm(question, new AbortController().signal);
  await restore(
    {
      stack,
      identities,
      keys,
      at,
      replaces: options.replace ?? false,
      forgetsPending: options.forgetPending ?? false,
    },
    {
      pulumi: new PulumiCli(),
      sources,
      directory,
      log,
      confirm: process.stdin.isTTY ? ask : undefined,
    },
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
