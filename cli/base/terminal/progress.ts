import { styleText } from "node:util";
import { printableLines, printedMessage } from "./printable";
import { fitted } from "./wrap";

/** The part of a stream that the display needs. */
export interface Screen {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

export interface ProgressOptions {
  /** Standard output by default. A command that prints JSON passes standard error. */
  readonly screen?: Screen;
  /** `--verbose`: prints the logs of programs, and no status line. */
  readonly isVerbose?: boolean | undefined;
  /** Prints a second line with the duration of each phase, and no status line. */
  readonly showsDurations?: boolean;
  readonly env?: NodeJS.ProcessEnv;
}

interface Phase {
  readonly title: string;
  readonly start: number;
  detail: string;
}

const frames = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏";
const frameMilliseconds = 120;
/** Without a terminal, a long phase prints a line at this interval. */
const reminderMilliseconds = 60_000;
export const eraseLine = "\r\x1b[K";

const secondsOf = ({ start }: Phase): number => Math.floor((performance.now() - start) / 1_000);

const describe = ({ title, detail }: Phase): string => (detail ? `${title}: ${detail}` : title);

/**
 * Shows what a command is doing: one status line on a terminal, and a line for each phase elsewhere. The status
 * line exists only during a phase, so print results and ask questions between phases. Texts lose their control
 * sequences, because they can quote the cluster.
 */
export class Progress {
  public readonly isVerbose: boolean;
  readonly #screen: Screen;
  readonly #hasStatusLine: boolean;
  readonly #hasColor: boolean;
  readonly #showsDurations: boolean;
  /** The phases that run. The last one is shown. */
  #phases: readonly Phase[] = [];
  #timer: NodeJS.Timeout | undefined;
  #frame = 0;

  public constructor(options: ProgressOptions = {}) {
    const { screen = process.stdout, env = process.env } = options;
    this.isVerbose = options.isVerbose ?? false;
    this.#screen = screen;
    this.#showsDurations = options.showsDurations ?? false;
    const isTerminal = screen.isTTY === true && env["TERM"] !== "dumb";
    this.#hasStatusLine = isTerminal && !this.isVerbose && !this.#showsDurations;
    this.#hasColor = !env["NO_COLOR"];
  }

  /** Runs one phase, such as `deploying`. Phases may be nested. */
  public async phase<T>(title: string, work: () => Promise<T>): Promise<T> {
    const phase = { title, start: performance.now(), detail: "" };
    if (!this.#hasStatusLine) this.say(`${title} …`);
    this.#show([...this.#phases, phase]);
    try {
      const result = await work();
      if (this.#showsDurations) this.say(`${title}: ${secondsOf(phase)} s`);
      return result;
    } finally {
      this.#show(this.#phases.filter((running) => running !== phase));
    }
  }

  /** Sets what the current phase waits for, such as `waiting for server vps-0`. */
  public status(detail: string): void {
    const phase = this.#phases.at(-1);
    if (phase) phase.detail = printedMessage(detail.replace(/\s+/g, " "));
  }

  /** Prints a line that stays, also during a phase. */
  public readonly say = (line: string): void => {
    const isDrawn = this.#hasStatusLine && this.#phases.length > 0;
    this.#screen.write(
      `${isDrawn ? eraseLine : ""}${fitted(this.#screen, printedMessage(line))}\n`,
    );
    if (isDrawn) this.#draw();
  };

  /** Prints the output of a program, but only with `--verbose`. */
  public log(text: string): void {
    if (this.isVerbose) this.#screen.write(printableLines(text));
  }

  #show(phases: readonly Phase[]): void {
    this.#phases = phases;
    clearInterval(this.#timer);
    if (this.#hasStatusLine) this.#draw();
    const phase = phases.at(-1);
    if (phase === undefined || this.isVerbose) return;
    const tick = (): void => {
      this.#frame += 1;
      if (this.#hasStatusLine) this.#draw();
      else this.say(`${describe(phase)} (${secondsOf(phase)} s) …`);
    };
    const interval = this.#hasStatusLine ? frameMilliseconds : reminderMilliseconds;
    this.#timer = setInterval(tick, interval).unref();
  }

  #draw(): void {
    const phase = this.#phases.at(-1);
    this.#screen.write(eraseLine + (phase ? this.#statusLine(phase) : ""));
  }

  /** A line that wraps cannot be erased, so it leaves room for the `^C` that the terminal prints. */
  #statusLine(phase: Phase): string {
    const { columns = 0 } = this.#screen;
    const time = `${secondsOf(phase)} s`;
    const room = Math.max(1, (columns > 0 ? columns : 80) - time.length - 6);
    const whole = describe(phase);
    const text = whole.length > room ? `${whole.slice(0, room - 1)}…` : whole;
    const styled = (style: "cyan" | "dim", part: string): string =>
      this.#hasColor ? styleText(style, part, { validateStream: false }) : part;
    return `${styled("cyan", frames.charAt(this.#frame % frames.length))} ${text} ${styled("dim", time)}`;
  }
}
