import { formatValue } from "../../../config/problems/problem";
import { isMisdecoded, readLossy } from "../../../base/text";
import { UsageError } from "../../base/command/exitCodes";
import type { Choice, Dialog, Prompts } from "../../base/terminal/dialog";
import { UnavailableError } from "../../base/unavailableError";
import { InvalidAnswer, listIn, withoutPadding } from "./answers";
import { flagOf, type AnswerOptions, type QuestionKey, questions } from "./questions";

/** Keeps answers for the next run. */
export interface Memory {
  readonly recall: (key: QuestionKey) => string | undefined;
  readonly remember: (key: QuestionKey, answer: string) => void;
}

export interface Setting {
  readonly dialog: Dialog;
  readonly options: AnswerOptions;
  /** For messages: the names of the `options` that the command takes as arguments. */
  readonly argumentNames?: Readonly<Partial<Record<QuestionKey, string>>>;
  readonly env: NodeJS.ProcessEnv;
  readonly interruption: AbortSignal;
}

interface Offer {
  /** The default. */
  readonly offered?: string | undefined;
  /** A `certain` default is taken without a question. A `guessed` one needs an answer or `--defaults`. */
  readonly kind?: "certain" | "guessed" | undefined;
}

/** Returns the value of an answer. @throws UnavailableError if it is invalid, or if a vendor rejects it */
type Read<T> = (answer: string) => T | Promise<T>;

interface Candidate {
  readonly answer: string;
  /** An option, an argument or a variable. Without a terminal, its fault ends the command. */
  readonly givenBy?: string;
  /** Printed if the answer is taken. */
  readonly note?: string;
}

function secretIn(key: QuestionKey, file: string): string {
  try {
    return readLossy(file === "-" ? 0 : file);
  } catch (error) {
    // The value may be the secret itself.
    const { code = "" } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `${flagOf(key)}: expected the path of a readable file, got the error ${code}`,
      `name a file with the token, or set ${questions[key].variable ?? ""}`,
    );
  }
}

function missing(key: QuestionKey, offered?: string): string {
  const { value, variable, choices } = questions[key];
  const flag = flagOf(key);
  const option = value === undefined ? flag : `${flag} <${choices?.join("|") ?? value}>`;
  const others = [
    variable === undefined ? "" : `, or set ${variable}`,
    offered === undefined ? "" : `, or --defaults${value === undefined ? "" : ` for ${offered}`}`,
  ];
  return `${flag}: missing, and there is no terminal to ask: "${questions[key].message}". Fix: add ${option}${others.join("")}`;
}

/** Gets each answer from its option, from an earlier run, from a prompt or from its default. */
export class Interview {
  public constructor(
    public readonly setting: Setting,
    private readonly memory?: Memory,
  ) {}

  /** Whether the answer is known without a prompt. */
  public has(key: QuestionKey): boolean {
    return this.#given(key).length > 0;
  }

  /** Reports all missing values at once, if nobody can be asked. */
  public require(keys: readonly QuestionKey[]): void {
    const absent = keys.filter((key) => !this.has(key));
    if (this.setting.dialog.prompts !== undefined || absent.length === 0) return;
    throw new UsageError(absent.map((key) => missing(key)).join("\n"));
  }

  public text<T>(key: QuestionKey, offer: Offer, read: Read<T>): Promise<T> {
    return this.#answer(key, offer, read, (prompts, rejected) =>
      prompts.text(questions[key].message, offer.offered, offer.offered ? "" : rejected?.answer),
    );
  }

  /** A single choice is taken without a question. */
  public choice(
    key: QuestionKey,
    choices: readonly Choice[],
    { offered, kind = choices.length === 1 ? "certain" : undefined }: Offer = {},
  ): Promise<string> {
    return this.#answer(
      key,
      { offered, kind },
      (answer) => chosen(choices, answer),
      (prompts) => prompts.one(questions[key].message, choices, offered),
    );
  }

  /** Asks whether a value is right, by default not. Its option has the value itself. */
  public confirmation<T>(key: QuestionKey, value: string, read: Read<T>): Promise<T> {
    const choices = [
      { value: "no", label: "No" },
      { value, label: "Yes" },
    ];
    return this.#answer(key, {}, read, (prompts) =>
      prompts.one(questions[key].message, choices, "no"),
    );
  }

  /** By default, the first choice. @param label of a last choice, which asks for a text */
  public choiceOrText(
    key: QuestionKey,
    choices: readonly Choice[],
    label: string,
    readText: Read<string>,
  ): Promise<string> {
    const offered = choices[0]?.value;
    const read: Read<string> = (answer) =>
      choices.some(({ value }) => value === answer) ? answer : readText(answer);
    return this.#answer(key, { offered }, read, async (prompts) => {
      const value = await prompts.one(
        questions[key].message,
        [...choices, { value: "", label }],
        offered,
      );
      return value === "" ? prompts.text(label) : value;
    });
  }

  /** At least one choice, and at most `limit`. By default, the first ones. */
  public choices(
    key: QuestionKey,
    choices: readonly Choice[],
    limit: number,
  ): Promise<readonly string[]> {
    const offered = choices.slice(0, limit).map(({ value }) => value);
    const read = (answer: string): readonly string[] => {
      const values = [...new Set(listIn(answer).map((item) => chosen(choices, item)))];
      if (values.length > 0 && values.length <= limit) return values;
      const expected = limit === 1 ? "one" : `1 to ${limit}`;
      throw new InvalidAnswer(`expected ${expected}, got ${values.length}`);
    };
    const { message } = questions[key];
    const kind = choices.length === 1 ? "certain" : undefined;
    return this.#answer(key, { offered: offered.join(", "), kind }, read, async (prompts) =>
      limit === 1
        ? prompts.one(message, choices, offered[0])
        : (await prompts.some(message, choices, offered)).join(", "),
    );
  }

  /** @param beforePrompt explains where the secret comes from */
  public secret<T>(key: QuestionKey, read: Read<T>, beforePrompt?: () => void): Promise<T> {
    let explain = beforePrompt;
    const readExact: Read<T> = (answer) => {
      if (!isMisdecoded(answer)) return read(answer);
      throw new InvalidAnswer(
        "expected a text in UTF-8, got binary data or another encoding",
        "give it in UTF-8",
      );
    };
    return this.#answer(key, {}, readExact, async (prompts, rejected) => {
      if (rejected !== undefined && !(rejected.error instanceof InvalidAnswer)) {
        const next = await prompts.one("After the fix:", [
          { value: "again", label: "Check the token again" },
          { value: "other", label: "Enter another token" },
        ]);
        if (next === "again") return rejected.answer;
      }
      explain?.();
      explain = undefined;
      const answer = await prompts.secret(questions[key].message);
      // Proxmox shows a token only once, so it must survive a stop during its check.
      if (answer) this.memory?.remember(key, answer);
      return answer;
    });
  }

  /** Repeats a step that fails until the user has fixed something at a vendor. */
  public async untilFixed<T>(attempt: () => Promise<T>): Promise<T> {
    const { dialog, interruption } = this.setting;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        interruption.throwIfAborted();
        if (!(error instanceof UnavailableError)) throw error;
        if (dialog.prompts === undefined) throw new Error(error.message, { cause: error });
        dialog.warn(error.message);
        await dialog.prompts.one("After the fix:", [{ value: "again", label: "Check again" }]);
      }
    }
  }

  #given(key: QuestionKey): readonly Candidate[] {
    const { options, argumentNames, env } = this.setting;
    const { variable } = questions[key];
    const [option, saved] = [options[key], this.memory?.recall(key)];
    const candidates: Candidate[] = [];
    if (option === true) candidates.push({ answer: "yes", givenBy: flagOf(key) });
    if (typeof option === "string") {
      const answer = variable === undefined ? option : this.#secretOf(key, option);
      candidates.push({ answer, givenBy: argumentNames?.[key] ?? flagOf(key) });
    } else if (variable !== undefined && env[variable]) {
      candidates.push({ answer: env[variable], givenBy: variable, note: `from ${variable}` });
    }
    // An answer does not return after an option has replaced it. A variable may be left from another project.
    if (saved !== undefined && !option) {
      candidates.push({
        answer: saved,
        note: `${variable === undefined ? saved : "kept"}, as before`,
      });
    }
    return candidates;
  }

  /** A pipe can be read only once. */
  readonly #files = new Map<string, string>();

  #secretOf(key: QuestionKey, file: string): string {
    const text = this.#files.get(file) ?? secretIn(key, file);
    this.#files.set(file, text);
    return text;
  }

  async #answer<T>(
    key: QuestionKey,
    { offered, kind }: Offer,
    read: Read<T>,
    ask: (prompts: Prompts, rejected?: Rejected) => Promise<string>,
  ): Promise<T> {
    const { dialog, options, interruption } = this.setting;
    const { prompts } = dialog;
    const takesDefault =
      kind === "certain" || options.defaults === true || (!prompts && kind !== "guessed");
    const fallback = takesDefault && offered !== undefined && { answer: offered, note: offered };
    const candidates: Candidate[] = [...this.#given(key), ...(fallback ? [fallback] : [])];
    let rejected: Rejected | undefined;
    for (;;) {
      const candidate = candidates.shift() ?? (prompts && { answer: await ask(prompts, rejected) });
      if (candidate === undefined)
        throw new UsageError(missing(key, rejected ? undefined : offered));
      const { answer, givenBy, note } = candidate;
      try {
        const value = await read(withoutPadding(answer));
        interruption.throwIfAborted();
        // A default may change with the answers before it.
        if (candidate !== fallback) this.memory?.remember(key, answer);
        if (note !== undefined) dialog.say(`${flagOf(key).replace(/-file$/, "")}: ${note}`);
        return value;
      } catch (error) {
        interruption.throwIfAborted();
        if (!(error instanceof UnavailableError)) throw error;
        const message = `${givenBy ?? flagOf(key)}: ${error.message}`;
        const isInvalid = error instanceof InvalidAnswer;
        if (!prompts && (givenBy !== undefined || !isInvalid || candidates.length === 0)) {
          throw isInvalid ? new UsageError(message) : new Error(message, { cause: error });
        }
        dialog.warn((givenBy ?? note) === undefined ? error.message : message);
        // The default must not replace a value that the user has given.
        if (givenBy !== undefined && candidates.at(-1) === fallback) candidates.pop();
        rejected = { answer, error };
      }
    }
  }
}

interface Rejected {
  readonly answer: string;
  readonly error: UnavailableError;
}

function chosen(choices: readonly Choice[], answer: string): string {
  const values = choices.map(({ value }) => value);
  const value =
    values.find((candidate) => candidate === answer) ??
    values.find((candidate) => candidate.toLowerCase() === answer.toLowerCase());
  if (value !== undefined) return value;
  throw new InvalidAnswer(`expected one of ${values.join(", ")}, got ${formatValue(answer)}`);
}
