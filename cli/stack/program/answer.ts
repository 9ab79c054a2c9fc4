import type { HandOver } from "../../../config/run/handOver";

/** What `runProgram.ts` prints. */
export interface ProgramAnswer extends HandOver {
  /** The absolute paths of the files and folders that the program's own code has loaded, read or named. */
  readonly files: readonly string[];
  /** The other stacks that it reads. */
  readonly stacks: readonly string[];
  /** The functions of providers that it calls. */
  readonly functions: readonly string[];
  /** The message of its first error. */
  readonly failure?: string | undefined;
}

/** Precedes the answer, because the program can print to the same stream. */
export const answerMark = "\n\0hybrid\0";

/** Finds the text that a program gets in place of an encrypted value. Its group is the key. */
export const encryptedValue = /<encrypted (\S+?)>/g;
