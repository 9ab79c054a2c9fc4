import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { withFilesBeside } from "../../../config/filesBeside";
import { messageOf } from "../../../config/messageOf";
import type { PulumiCli, StackInfo } from "../../../config/pulumi/cli";
import { PulumiError } from "../../../config/pulumi/error";
import { isEmpty, parseState, pendingOperations } from "../../../config/pulumi/state";
import { readStackFileAt } from "../../../config/stackFile";
import { decodeText } from "../../../config/stackText";
import { journalName } from "../loss/journal";
import type { Archive } from "./archive";
import { authenticated, passphrasesOf } from "./authentication";
import { BackupError } from "../../stack/bucket/backupError";
import { consistentState } from "./consistentState";
import type { Destination, Destinations } from "./destinations";
import { projectContent, projectLimitBytes } from "./projectContent";
import { projectFile, projectName, stackFileOf } from "../../stack/project/pulumiFiles";
import { removeExpired, uploadVerified } from "./upload";

export interface BackupContext {
  readonly pulumi: PulumiCli;
  /** age public keys. */
  readonly recipients: readonly string[];
  readonly destinationsOf: (stack: string) => Promise<Destinations>;
  /** Directory of Pulumi.yaml and the stack files. */
  readonly directory: string;
  readonly log: (line: string) => void;
}

export interface BackupOutcome {
  /** Where the backups are. */
  readonly destinations: readonly string[];
  /** What they lack. The log has these lines too. */
  readonly warnings: readonly string[];
}

/** The files that the stack file names. A fault of one must not prevent the backup of the state. */
function filesBeside(file: string, log: (line: string) => void): Readonly<Record<string, string>> {
  try {
    const { texts, locate } = withFilesBeside(path.dirname(file), readStackFileAt(file).sections);
    const unread = locate([]).filter(({ label }) => label === undefined);
    for (const { path: key, message } of unread)
      log(`not in the backup: hybrid:${key}: ${message}`);
    return texts;
  } catch (error) {
    log(`the backup contains no files beside the stack file: ${messageOf(error)}`);
    return {};
  }
}

/** Pulumi.yaml, the stack file, the files that it names and the plan of an unfinished restore, as far as they exist. */
function projectFiles(directory: string, stack: string, log: (line: string) => void) {
  const names = [projectFile(directory), stackFileOf(directory, stack)];
  const existing = names.filter((name) => existsSync(path.join(directory, name)));
  for (const name of names.filter((one) => !existing.includes(one))) {
    log(`${stack}: ${name} does not exist, so the backup does not contain it`);
  }
  const stackFile = path.join(directory, stackFileOf(directory, stack));
  const journal = [journalName(stack)].filter((name) => existsSync(path.join(directory, name)));
  const texts = [...existing, ...journal].map(
    (name) => [name, decodeText(readFileSync(path.join(directory, name)))] as const,
  );
  return {
    ...(existsSync(stackFile) && filesBeside(stackFile, log)),
    ...Object.fromEntries(texts),
  };
}

const needsKey =
  "needs the stack's passphrase, or with another secrets provider its seed. Fix: set PULUMI_CONFIG_PASSPHRASE, or run 'hybrid up'";

function warningsOf({ stack, content }: Archive): readonly string[] {
  if (content === undefined) {
    return [`${stack}: the backup lacks the project and is not authenticated: that ${needsKey}`];
  }
  const { omitted } = content;
  if (omitted.length === 0) return [];
  const names = omitted.slice(0, 3).join(", ") + (omitted.length > 3 ? ", …" : "");
  return [
    `${stack}: the backup lacks ${names}: it takes no links, and at most ${projectLimitBytes / 1e6} MB of the project. Fix: keep these files in Git`,
  ];
}

async function store(archive: Archive, destination: Destination, context: BackupContext) {
  const { stack, hmac } = archive;
  const { root } = destination.store;
  if (destination.isBucket && hmac === undefined) {
    throw new BackupError(`a backup at ${root} ${needsKey}`);
  }
  context.log(`${stack}: encrypting, uploading to ${root} and verifying …`);
  context.log(`${stack}: ${await uploadVerified(archive, destination, context.recipients)}`);
  await removeExpired(archive, destination, context.log);
}

/** @returns undefined if the stack has no resources */
async function backUpStack(
  stack: StackInfo,
  context: BackupContext,
): Promise<BackupOutcome | undefined> {
  const { pulumi, directory, log } = context;
  const project = projectName(directory);
  log(`${stack.name}: exporting …`);
  const text = await consistentState(pulumi, project, stack);
  const state = parseState(text);
  if (isEmpty(state)) {
    log(`${stack.name}: skipped, because the stack has no resources`);
    return undefined;
  }
  const pending = pendingOperations(state);
  if (pending.length > 0) {
    log(`${stack.name}: the last run was interrupted. The backup contains its pending operations:`);
    for (const operation of pending) log(`  ${operation}`);
    log(`  Fix: hybrid recover --stack ${stack.name}`);
  }
  const ofState: Archive = {
    project,
    stack: stack.name,
    time: new Date(),
    state: text,
    pulumiVersion: await pulumi.version(),
    files: projectFiles(directory, stack.name, log),
  };
  const archive =
    (await authenticated(
      { ...ofState, content: projectContent(directory) },
      passphrasesOf(directory, stack.name),
      pulumi.with({ stack: stack.name }),
    )) ?? ofState;
  const warnings = warningsOf(archive);
  for (const warning of warnings) log(warning);
  const { all, problems } = await context.destinationsOf(stack.name);
  const errors = [...problems];
  if (all.length + problems.length === 0) {
    errors.push(
      `${stack.name}: has no destination. Fix: set hybrid:backup, or 'remote' in backup.yaml`,
    );
  }
  for (const destination of all) {
    await store(archive, destination, context).catch((error: unknown) => {
      // The other destination still gets its backup.
      if (!(error instanceof BackupError)) throw error;
      errors.push(error.message);
    });
  }
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  return { destinations: all.map((one) => one.store.root), warnings };
}

/**
 * Backs up one stack or all stacks of the project. Earlier backups are removed only after a new backup of
 * the same stack was verified.
 *
 * @param name of the stack; all stacks if absent
 * @throws BackupError
 */
export async function backUp(context: BackupContext, name?: string): Promise<BackupOutcome> {
  const stacks = await context.pulumi.stacks();
  const selected = stacks.filter((stack) => name === undefined || stack.name === name);
  if (selected.length === 0) {
    const names = stacks.map((stack) => stack.name).join(", ") || "none";
    throw new BackupError(
      name === undefined
        ? "the backend has no stack of this project. Fix: check 'pulumi whoami --verbose'"
        : `stack: does not exist, got "${name}". Fix: use one of these: ${names}`,
    );
  }
  const errors: string[] = [];
  const outcomes: BackupOutcome[] = [];
  for (const stack of selected) {
    try {
      const outcome = await backUpStack(stack, context);
      if (outcome !== undefined) outcomes.push(outcome);
    } catch (error) {
      // The other stacks still get their backup.
      if (!(error instanceof BackupError || error instanceof PulumiError)) throw error;
      errors.push(error.message);
    }
  }
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  if (outcomes.length === 0) throw new BackupError("nothing was backed up: no stack has resources");
  return {
    destinations: outcomes.flatMap(({ destinations }) => destinations),
    warnings: outcomes.flatMap(({ warnings }) => warnings),
  };
}
