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

const print = (text: string): void => void process.stdout.write(`${text}\n`);

const show = (lines: readonly string[]): void => {
  print(["", ...lines, ""].join("\n"));
};

const plainDialog: Dialog = {
  say: print,
  warn: (text) => void process.stderr.write(`warning: ${text}\n`),
  show,
};

async function terminalDialog(signal: AbortSignal): Promise<Dialog> {
  const { log, multiselect, password, select, text } = await import("@clack/prompts");
  async function answerOf<T>(ask: () => Promise<T>): Promise<Exclude<T, symbol>> {
    signal.throwIfAborted();
    const answer = await ask();
    if (typeof answer !== "symbol") return answer as Exclude<T, symbol>;
    // A prompt reads Ctrl-C as a key.
    if (!signal.aborted) process.emit("SIGINT", "SIGINT");
    throw new Error("interrupted");
  }
  const prompts: Prompts = {
    text: (message, offered = "", initialValue = "") =>
      answerOf(() =>
        text({ message, placeholder: offered, defaultValue: offered, initialValue, signal }),
      ),
    secret: (message) => answerOf(() => password({ message, signal })),
    one: (message, choices, initialValue = "") =>
      answerOf(() => select({ message, options: [...choices], initialValue, signal })),
    some: (message, choices, offered) =>
      answerOf(() =>
        multiselect({ message, options: [...choices], initialValues: offered, signal }),
      ),
  };
  return { prompts, say: log.step, warn: log.warn, show };
}

export const openDialog = (interruption: AbortSignal): Promise<Dialog> =>
  process.stdin.isTTY && process.stdout.isTTY && process.env["TERM"] !== "dumb"
    ? terminalDialog(interruption)
    : Promise.resolve(plainDialog);
