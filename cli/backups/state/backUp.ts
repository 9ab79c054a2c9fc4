import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { withFilesBeside } from "../../../config/filesBeside";
import { messageOf } from "../../../config/messageOf";
import type { StackInfo } from "../../../config/pulumi/cli";
import { isEmpty, parseState, pendingOperations } from "../../../config/pulumi/state";
import { readStackFileAt } from "../../../config/stackFile";
import { decodeText } from "../../../config/stackText";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { projectFile, projectName, stackFileOf } from "../../stack/project/pulumiFiles";
import { journalName } from "../loss/journal";
import type { Archive } from "./archive";
import { authenticated, passphrasesOf } from "./authentication";
import { consistentState } from "./consistentState";
import { type Destination, destinationsOf, stackSettings } from "./destinations";
import { projectContent, projectLimitBytes } from "./projectContent";
import type { StateBackupSettings } from "./settings";
import { removeExpired, uploadVerified } from "./upload";

export type StateSource = Pick<
  StackContext,
  "directory" | "stack" | "secrets" | "pulumi" | "bucket"
>;

interface StateBackupRequest {
  readonly settings: StateBackupSettings;
  readonly log: (line: string) => void;
  /** Ends the transfers. Ctrl-C does not: a deployment that it has ended still needs its backup. */
  readonly signal?: AbortSignal | undefined;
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

async function store(
  archive: Archive,
  destination: Destination,
  { settings, log }: StateBackupRequest,
) {
  const { stack, hmac } = archive;
  const { root, isBucket } = destination.store;
  if (isBucket && hmac === undefined) {
    throw new BackupError(`a backup at ${root} ${needsKey}`);
  }
  log(`${stack}: encrypting, uploading to ${root} and verifying …`);
  log(`${stack}: ${await uploadVerified(archive, destination, settings.recipients)}`);
  await removeExpired(archive, destination, log);
}

/**
 * Backs up a stack to all destinations. Earlier backups are removed only after the new one was verified.
 *
 * @returns undefined if the stack has no resources
 */
export async function backUpStack(
  context: StateSource,
  stack: StackInfo,
  request: StateBackupRequest,
): Promise<BackupOutcome | undefined> {
  const [{ pulumi, directory }, { settings, log, signal }] = [context, request];
  const project = projectName(directory);
  log(`${stack.name}: exporting …`);
  const text = await consistentState(context, project, stack);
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
      pulumi,
    )) ?? ofState;
  const warnings = warningsOf(archive);
  for (const warning of warnings) log(warning);
  const { all, problems } = await destinationsOf(context, settings, signal);
  const errors = [...problems];
  if (all.length + problems.length === 0) {
    errors.push(
      `${stack.name}: has no destination. Fix: set hybrid:backup, or 'remote' in backup.yaml`,
    );
  }
  for (const destination of all) {
    await store(archive, destination, request).catch((error: unknown) => {
      // The other destination still gets its backup.
      if (!(error instanceof BackupError)) throw error;
      errors.push(error.message);
    });
  }
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  return { destinations: all.map((one) => one.store.root), warnings };
}

export const nothingBackedUp = "nothing was backed up: no stack has resources";

/** Backs up the state and the project of the context's stack. @throws BackupError if a destination fails */
export async function backUpStateNow(
  context: StateSource,
  { settings, ...request }: Omit<StateBackupRequest, "settings"> & Partial<StateBackupRequest>,
): Promise<BackupOutcome> {
  const { directory, stack, pulumi } = context;
  const used = settings ?? (await stackSettings(directory, stack, "backup"));
  const stacks = await pulumi.stacks();
  const found = stacks.find(({ name }) => name === stack);
  if (found === undefined) {
    const names = stacks.map(({ name }) => name).join(", ") || "none";
    throw new BackupError(`stack: does not exist, got "${stack}". Fix: use one of these: ${names}`);
  }
  const outcome = await backUpStack(context, found, { ...request, settings: used });
  if (outcome === undefined) throw new BackupError(nothingBackedUp);
  return outcome;
}
