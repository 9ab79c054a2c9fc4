import { messageOf } from "../../../../base/messageOf";
import { shellWord } from "../../../../base/shell";
import type { StackContext } from "../../../stack/context";

export interface UndoOptions {
  readonly skipBackup: boolean;
  readonly stack?: string | undefined;
}

/** For `catch`, after a failure of the backup before a copy. */
export const notSaved =
  ({ interruption }: StackContext) =>
  (error: unknown): never => {
    interruption.throwIfAborted();
    const message = `${messageOf(error)}\nNothing was copied. To copy without a backup, add --skip-backup`;
    throw new Error(message, { cause: error });
  };

export const withStack = (command: string, { stack }: Pick<UndoOptions, "stack">): string =>
  stack === undefined ? command : `${command} --stack ${shellWord(stack)}`;
