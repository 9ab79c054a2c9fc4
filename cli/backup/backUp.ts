import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { withFilesBeside } from "../../config/filesBeside";
import { messageOf } from "../../config/messageOf";
import type { StackInfo } from "../../config/pulumi/cli";
import { PulumiError } from "../../config/pulumi/error";
import { isEmpty, parseState, pendingOperations } from "../../config/pulumi/state";
import { readStackFileAt } from "../../config/stackFile";
import { decodeText } from "../../config/stackText";
import type { Archive } from "./archive";
import { BackupError } from "./backupError";
import { consistentState } from "./consistentState";
import { projectFile, projectName, stackFileOf } from "./projectFiles";
import { type BackupContext, removeExpired, uploadVerified } from "./upload";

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

/** Pulumi.yaml, the stack file and the files that it names, as far as they exist. */
function projectFiles(directory: string, stack: string, log: (line: string) => void) {
  const names = [projectFile(directory), stackFileOf(directory, stack)];
  const existing = names.filter((name) => existsSync(path.join(directory, name)));
  for (const name of names.filter((one) => !existing.includes(one))) {
    log(`${stack}: ${name} does not exist, so the backup does not contain it`);
  }
  const stackFile = path.join(directory, stackFileOf(directory, stack));
  const texts = existing.map(
    (name) => [name, decodeText(readFileSync(path.join(directory, name)))] as const,
  );
  return {
    ...(existsSync(stackFile) && filesBeside(stackFile, log)),
    ...Object.fromEntries(texts),
  };
}

/** @returns false if the stack has no resources */
async function backUpStack(stack: StackInfo, context: BackupContext): Promise<boolean> {
  const { pulumi, directory, log } = context;
  const project = projectName(directory);
  log(`${stack.name}: exporting …`);
  const text = await consistentState(pulumi, project, stack);
  const state = parseState(text);
  if (isEmpty(state)) {
    log(`${stack.name}: skipped, because the stack has no resources`);
    return false;
  }
  const pending = pendingOperations(state);
  if (pending.length > 0) {
    log(`${stack.name}: the last run was interrupted. The backup contains its pending operations:`);
    for (const operation of pending) log(`  ${operation}`);
    log(`  Fix: hybrid recover --stack ${stack.name}`);
  }
  const archive: Archive = {
    project,
    stack: stack.name,
    time: new Date(),
    state: text,
    pulumiVersion: await pulumi.version(),
    files: projectFiles(directory, stack.name, log),
  };
  log(`${stack.name}: encrypting, uploading to ${context.remote.root} and verifying …`);
  log(`${stack.name}: ${await uploadVerified(archive, context)}`);
  await removeExpired(stack.name, project, context, new Date());
  return true;
}

/**
 * Backs up one stack or all stacks of the project. Earlier backups are removed only after a new backup of
 * the same stack was verified.
 *
 * @param name of the stack; all stacks if absent
 * @throws BackupError
 */
export async function backUp(context: BackupContext, name?: string): Promise<void> {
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
  let count = 0;
  for (const stack of selected) {
    try {
      if (await backUpStack(stack, context)) count++;
    } catch (error) {
      // The other stacks still get their backup.
      if (!(error instanceof BackupError || error instanceof PulumiError)) throw error;
      errors.push(error.message);
    }
  }
  if (errors.length > 0) throw new BackupError(errors.join("\n"));
  if (count === 0) throw new BackupError("nothing was backed up: no stack has resources");
}
