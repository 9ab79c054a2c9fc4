import { existsSync } from "node:fs";
import path from "node:path";
import { journalName } from "../../../config/run/restoreRun";
import { withFilesBeside } from "../../../config/file/filesBeside";
import { messageOf } from "../../../base/messageOf";
import type { StackInfo } from "../../../base/pulumi/cli";
import { isEmpty, parseState, pendingOperations } from "../../../base/pulumi/state";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { projectFile, projectName, stackFileOf } from "../../stack/project/pulumiFiles";
import { readLossy } from "../../../base/text";
import { readStack } from "../../stack/readStack";
import { firstNames } from "../../stack/texts";
import type { Archive } from "./archive";
import { authenticated, passphrasesOf } from "./authentication";
import { consistentState } from "./consistentState";
import type { Descent } from "./descent";
import { type Destination, destinationsOf, stackSettings } from "./destinations";
import { type Stock, stockAt } from "./newest";
import { nextGeneration } from "./nextGeneration";
import { omissionRule, programFiles, projectContent } from "./projectContent";
import { lastingSettings, type StateBackupSettings } from "./settings";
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
  /** `settings.remote` replaces the destinations of the stack for this run. */
  readonly isElsewhere?: boolean;
  /** Back up an outdated state, as the newest. */
  readonly supersedes?: boolean;
}

export interface BackupOutcome {
  /** Where the backups are. */
  readonly destinations: readonly string[];
  /** What they lack. The log has these lines too. */
  readonly warnings: readonly string[];
}

/** The files that the stack file names. A fault of one must not prevent the backup of the state. */
function filesBeside(
  directory: string,
  stack: string,
  log: (line: string) => void,
): Readonly<Record<string, string>> {
  try {
    const { texts, locate } = withFilesBeside(directory, readStack(directory, stack).sections);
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
export function stackFiles(directory: string, stack: string, log: (line: string) => void) {
  const names = [projectFile(directory), stackFileOf(directory, stack)];
  const existing = names.filter((name) => existsSync(path.join(directory, name)));
  for (const name of names.filter((file) => !existing.includes(file))) {
    log(`${stack}: ${name} does not exist, so the backup does not contain it`);
  }
  const stackFile = path.join(directory, stackFileOf(directory, stack));
  const journal = [journalName(stack)].filter((name) => existsSync(path.join(directory, name)));
  const texts = [...existing, ...journal].map(
    (name) => [name, readLossy(path.join(directory, name))] as const,
  );
  return {
    ...(existsSync(stackFile) && filesBeside(directory, stack, log)),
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
  return [
    `${stack}: the backup lacks ${firstNames(omitted)}: ${omissionRule}. Fix: keep these files in Git`,
  ];
}

async function store(
  archive: Archive,
  descent: Descent,
  destination: Destination,
  { settings, log }: StateBackupRequest,
) {
  const { stack, hmac } = archive;
  const { root, isBucket } = destination.store;
  if (isBucket && hmac === undefined) {
    throw new BackupError(`a backup at ${root} ${needsKey}`);
  }
  log(`${stack}: encrypting, uploading to ${root} and verifying …`);
  log(`${stack}: ${await uploadVerified(archive, descent, destination, settings.recipients)}`);
  await removeExpired(archive, destination, log);
}

/** Lists the destinations. One that fails gets no backup, because it may have a newer one. */
async function survey(context: StateSource, { settings, signal }: StateBackupRequest) {
  const { all, problems } = await destinationsOf(context, lastingSettings(settings), signal);
  const errors = [...problems];
  if (all.length + problems.length === 0) {
    errors.push(
      `${context.stack}: has no destination. Fix: set hybrid:backup, or 'remote' in backup.yaml`,
    );
  }
  // The other destination still gets its backup.
  const noteError = (error: unknown): undefined => {
    if (!(error instanceof BackupError)) throw error;
    errors.push(error.message);
  };
  const stocks: readonly (Stock | undefined)[] = await Promise.all(
    all.map((destination) => stockAt(context, destination).catch(noteError)),
  );
  const shared = problems.length === 0 ? stocks.at(-1) : undefined;
  return {
    reached: all.filter((_, index) => stocks[index] !== undefined),
    stocks: stocks.filter((stock) => stock !== undefined),
    isComplete: shared !== undefined && shared.doubt === undefined,
    errors,
    noteError,
  };
}

/**
 * Backs up a stack to all destinations. Earlier backups are removed only after the new one was verified.
 *
 * @returns undefined if the stack has no resources
 * @throws BackupError also if the state is outdated
 */
export async function backUpStack(
  context: StateSource,
  stack: StackInfo,
  request: StateBackupRequest,
): Promise<BackupOutcome | undefined> {
  const { pulumi, directory } = context;
  const { log, isElsewhere = false, supersedes = false } = request;
  const project = projectName(directory);
  log(`${stack.name}: exporting …`);
  const [{ reached, stocks, isComplete, errors, noteError }, pulumiVersion] = await Promise.all([
    survey(context, request),
    pulumi.version(),
  ]);
  const text = await consistentState(context, project, stack);
  const state = parseState(text);
  if (isEmpty(state)) {
    log(`${stack.name}: skipped, because the stack has no resources`);
    return undefined;
  }
  const pending = pendingOperations(state);
  if (pending.length > 0) {
    log(
      `${stack.name}: the last deployment was interrupted. The backup contains its pending operations:`,
    );
    for (const operation of pending) log(`  ${operation}`);
    log(`  Fix: hybrid recover --stack ${stack.name}`);
  }
  const exported: Archive = {
    project,
    stack: stack.name,
    time: new Date(),
    state: text,
    pulumiVersion,
    files: stackFiles(directory, stack.name, log),
    content: projectContent(directory, programFiles(directory, stack.name)),
  };
  for (const doubt of stocks.flatMap((stock) => stock.doubt ?? []))
    log(`warning: ${stack.name}: the state may be outdated: ${doubt}`);
  const comparison = { stocks, isComplete: isComplete && !isElsewhere, supersedes };
  const { descent, ...next } = await nextGeneration(pulumi, exported, comparison, log);
  const whole = { ...exported, ...next };
  const archive = (await authenticated(whole, passphrasesOf(directory, stack.name), pulumi)) ?? {
    ...whole,
    content: undefined,
  };
  const warnings = warningsOf(archive);
  for (const warning of warnings) log(warning);
  for (const destination of reached)
    await store(archive, descent, destination, request).catch(noteError);
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  return { destinations: reached.map((destination) => destination.store.root), warnings };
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
    throw new BackupError(`stack: does not exist, got "${stack}"`, `use one of these: ${names}`);
  }
  const outcome = await backUpStack(context, found, { ...request, settings: used });
  if (outcome === undefined) throw new BackupError(nothingBackedUp);
  return outcome;
}
