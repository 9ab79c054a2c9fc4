import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import {
  type ExportedState,
  parseState,
  pendingOperations,
  type StateResource,
} from "../../../base/pulumi/state";
import { replaceFile } from "../../../base/replaceFile";
import { dueChanges, dueSteps, titlesOf } from "../../../migrations/steps";
import type { StackContext } from "../context";
import { createPrivateFolder, privateMode } from "../keysFolder";
import { keysFolder } from "../passphrase";
import { withChanges } from "./stateEdits";

type Target = Pick<StackContext, "directory" | "stack" | "pulumi">;

/** The line that announces the due steps before a question; none for a current state. */
export function migrationNotes({ deployment }: ExportedState): readonly string[] {
  const due = dueSteps(deployment.resources);
  return due.length === 0 ? [] : [`The state is first migrated, to ${titlesOf(due)}.`];
}

const inUse = (stack: string, sign: string): Error =>
  new FixableError(
    `${stack}: the state is not migrated, because ${sign}`,
    `wait until the other run ends, and repeat the command. If that run was killed, first run 'hybrid recover --stack ${stack}'`,
  );

/** @returns the path of the copy, in the project */
function saveCopy({ directory, stack }: Target, text: string): string {
  const time = new Date().toISOString().replaceAll(/[-:]/g, "");
  const file = path.join(keysFolder, "migrated", `${path.basename(stack)}-${time}.json`);
  try {
    // In a project with settings in code, `keys/` can be the owner's, with files that belong in Git.
    createPrivateFolder(path.join(directory, path.dirname(file)));
    replaceFile(path.join(directory, file), text, privateMode);
  } catch (error) {
    throw new FixableError(
      `${stack}: the state is not migrated, because its copy ${file} cannot be written: ${messageOf(error)}`,
      "free some space, or make that folder writable, and repeat the command",
    );
  }
  return file;
}

/**
 * Copies the state to `keys/`, and runs the due steps with one import. Its secrets stay encrypted, and it keeps its
 * place among its backups. After a kill, run it again.
 *
 * @param known the resources that the command has read already. If they are current, Pulumi is not started
 * @returns whether a step was due
 */
export async function migrateState(
  target: Target,
  say: (line: string) => void,
  known?: readonly StateResource[],
): Promise<boolean> {
  if (known !== undefined && dueSteps(known).length === 0) return false;
  const { stack, pulumi } = target;
  const text = await pulumi.stateText();
  const state = parseState(text);
  const { resources } = state.deployment;
  const due = dueSteps(resources);
  if (due.length === 0) return false;
  // An import would drop them.
  if (pendingOperations(state).length > 0) throw inUse(stack, "it has pending operations");
  const copy = saveCopy(target, text);
  say(`${stack}: the state before the migration is saved in ${copy}`);
  // An import takes the lock of the stack, but the export before it does not.
  if ((await pulumi.stateText()) !== text) throw inUse(stack, "another run is changing it");
  await pulumi
    .with({
      interrupts: "nobody",
      explain: (error) =>
        /currently locked|in progress/.test(error.reason)
          ? inUse(stack, "another run has its lock")
          : new FixableError(`${stack}: the state is not migrated: ${error.summary}`, error.fix),
    })
    .importState(withChanges(state, dueChanges(resources)));
  say(`${stack}: the state is migrated, to ${titlesOf(due)}`);
  return true;
}
