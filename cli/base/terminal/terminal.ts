import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { addAbortSignal, type Readable, type Writable } from "node:stream";
import { FixableError } from "../../../base/fixableError";
import { bytesUpTo } from "../../../base/bytesUpTo";
import { worded } from "../../../config/problems/wording";
import { answerOf, type Dialog, promptDialog } from "./dialog";
import { printableLines, printedMessage, reportJson } from "./printable";
import type { Screen } from "./progress";
import { fitted } from "./wrap";

export interface Streams {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Writable & Screen;
  readonly stderr: Writable & Screen;
}

export interface Consent {
  /** `--yes` answers the question. */
  readonly yes: boolean;
  /** What a refusal leaves: `nothing was deployed`. */
  readonly otherwise: string;
}

export interface PromptOptions {
  /** For a secret. */
  readonly isHidden?: boolean;
  /** The prompt repeats while this returns a text. */
  readonly problemOf?: (answer: string) => string | undefined;
}

/** Prints and asks. Texts lose their control sequences, because they can quote the cluster. */
export class Terminal {
  public constructor(
    /** For bytes that are no message, such as a log or a dump. */
    public readonly streams: Streams,
    private readonly interruption: AbortSignal,
  ) {}

  /** Whether a person types the input. */
  public get isInteractive(): boolean {
    return this.streams.stdin.isTTY === true;
  }

  /** Prints a result on standard output. */
  public readonly print = (text: string): void => {
    this.streams.stdout.write(`${printedMessage(text)}\n`);
  };

  /** Prints what an owner has stored, such as a password or the name of a file. */
  public readonly printData = (text: string): void => {
    this.streams.stdout.write(`${printableLines(text)}\n`);
  };

  /** Prints a screen for a person. */
  public readonly show = (text: string): void => {
    this.print(fitted(this.streams.stdout, worded(text)));
  };

  public readonly json = (value: unknown): void => {
    this.streams.stdout.write(`${JSON.stringify(value, undefined, 2)}\n`);
  };

  /** `json` for a report, whose texts are messages. */
  public readonly report = (value: unknown): void => {
    this.streams.stdout.write(`${reportJson(value)}\n`);
  };

  /** Prints on standard error, so that a script does not read the text as a result. */
  public readonly note = (text: string): void => {
    this.streams.stderr.write(`${printedMessage(text)}\n`);
  };

  public readonly warn = (text: string): void => {
    this.note(`warning: ${text}`);
  };

  /**
   * Asks a question, and reads one line. At the end of the input, the answer is empty.
   *
   * @param again is printed after an empty line on a terminal: Enter during a long phase is no answer. With `null`, it is one
   */
  public async ask(question: string, again: string | null = question): Promise<string> {
    const { stdin, stdout } = this.streams;
    stdout.write(`${fitted(stdout, worded(question))} `);
    if (!stdin.readableEnded) {
      const lines = createInterface({ input: stdin, signal: this.interruption });
      for await (const line of lines) {
        if (again !== null && this.isInteractive && line.trim() === "") {
          stdout.write(`${again} `);
          continue;
        }
        lines.close();
        return line.trim();
      }
    }
    stdout.write("\n");
    this.interruption.throwIfAborted();
    return "";
  }

  /** Asks for a value on standard error. It needs `isInteractive`. @throws Error after Ctrl-C */
  public async prompt(
    message: string,
    { isHidden, problemOf }: PromptOptions = {},
  ): Promise<string> {
    const { password, text } = await import("@clack/prompts");
    const { stdin: input, stderr: output } = this.streams;
    const signal = this.interruption;
    const options = {
      message,
      input,
      output,
      signal,
      validate: (typed = "") => problemOf?.(typed),
    };
    const ask = () => (isHidden ? password({ ...options, clearOnError: true }) : text(options));
    return answerOf(ask, signal, "interrupted: nothing was changed");
  }

  /** For a series of questions, such as those of `hybrid init`. It has prompts only if input and output are a terminal. */
  public async dialog(): Promise<Dialog> {
    const { stdin: input, stdout: output } = this.streams;
    const show = (lines: readonly string[]): void => {
      this.print(["", ...lines, ""].join("\n"));
    };
    if (!this.isInteractive || !output.isTTY || process.env["TERM"] === "dumb")
      return { say: this.print, warn: this.warn, show };
    return promptDialog({ input, output, signal: this.interruption }, show);
  }

  /** Reads a file, or standard input for `-`. @returns undefined if it has more than the limit */
  public read(file: string, limitBytes: number): Promise<Buffer | undefined> {
    return bytesUpTo(file === "-" ? this.input() : createReadStream(file), limitBytes);
  }

  /** Standard input, until Ctrl-C. */
  public input(): AsyncIterable<Buffer> {
    return addAbortSignal(this.interruption, this.streams.stdin);
  }

  /** Only "yes" and "y" confirm; the end of the input does not. */
  public readonly confirm = async (question: string): Promise<boolean> =>
    /^y(es)?$/i.test(await this.ask(`${question} [yes/no]`, "[yes/no]"));

  /** @throws Error unless the owner agrees */
  public async requireConsent(question: string, { yes, otherwise }: Consent): Promise<void> {
    if (yes) this.show(`${question} yes`);
    else if (!(await this.confirm(question))) {
      const fix = this.isInteractive ? undefined : "answer yes, or add --yes";
      throw new FixableError(`not confirmed: ${otherwise}`, fix);
    }
  }
}
