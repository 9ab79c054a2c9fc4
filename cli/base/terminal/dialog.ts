import type { Readable, Writable } from "node:stream";
import { worded } from "../../../config/problems/wording";

export interface Choice {
  readonly value: string;
  readonly label?: string;
  readonly hint?: string;
}

/** The prompts of a terminal. Each rejects if the user presses Ctrl-C. */
export interface Prompts {
  /** @param offered the result of an empty answer. @param typed an earlier answer to correct */
  readonly text: (message: string, offered?: string, typed?: string) => Promise<string>;
  readonly secret: (message: string) => Promise<string>;
  readonly one: (message: string, choices: readonly Choice[], offered?: string) => Promise<string>;
  readonly some: (
    message: string,
    choices: readonly Choice[],
    offered: readonly string[],
  ) => Promise<readonly string[]>;
}

export interface Dialog {
  /** Absent without a terminal. */
  readonly prompts?: Prompts | undefined;
  readonly say: (text: string) => void;
  readonly warn: (text: string) => void;
  /** Prints lines without a frame, so that they can be copied. */
  readonly show: (lines: readonly string[]) => void;
}

/** The answer to a prompt of clack, which reads Ctrl-C as a key. @param cancelled the message of the error after it */
export async function answerOf<T>(
  ask: () => Promise<T>,
  signal: AbortSignal,
  cancelled = "interrupted",
): Promise<Exclude<T, symbol>> {
  signal.throwIfAborted();
  const answer = await ask();
  if (typeof answer !== "symbol") return answer as Exclude<T, symbol>;
  if (!signal.aborted) process.emit("SIGINT", "SIGINT");
  throw new Error(cancelled);
}

/** A dialog with prompts, on streams that are a terminal. */
export async function promptDialog(
  on: { readonly input: Readable; readonly output: Writable; readonly signal: AbortSignal },
  show: Dialog["show"],
): Promise<Dialog> {
  const { output, signal } = on;
  const { log, multiselect, password, select, text } = await import("@clack/prompts");
  const prompts: Prompts = {
    text: (message, offered = "", initialValue = "") =>
      answerOf(
        () => text({ message, placeholder: offered, defaultValue: offered, initialValue, ...on }),
        signal,
      ),
    secret: (message) => answerOf(() => password({ message, ...on }), signal),
    one: (message, choices, initialValue = "") =>
      answerOf(() => select({ message, options: [...choices], initialValue, ...on }), signal),
    some: (message, choices, initialValues) =>
      answerOf(() => multiselect({ message, options: [...choices], initialValues, ...on }), signal),
  };
  const logged = (write: typeof log.step) => (line: string) => {
    write(worded(line), { output });
  };
  return { prompts, say: logged(log.step), warn: logged(log.warn), show };
}
