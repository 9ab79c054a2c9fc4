import type { ChildProcess } from "node:child_process";
import { stripVTControlCharacters } from "node:util";
import { run, type RunResult, type SyncOptions } from "../../../base/processes";
import { shellWord } from "../../../base/shell";
import { hangSeconds } from "../../support/hang";

export const keys = { enter: "\r", up: "\x1b[A", down: "\x1b[B", interrupt: "\x03" };

/** A program in a pseudo-terminal of `script`. */
export class Pty {
  public readonly ended: Promise<RunResult>;
  /** The values that were typed. Enter and arrow keys are none. */
  public readonly typed: string[] = [];
  #child: ChildProcess | undefined;
  #output = "";
  #read = 0;
  #notify: (() => void) | undefined;

  public constructor(words: readonly string[], { cwd, env }: SyncOptions) {
    const command = `stty cols 200 rows 60; exec ${words.map(shellWord).join(" ")}`;
    this.ended = run("script", ["--quiet", "--return", "--command", command, "/dev/null"], {
      cwd,
      env: { ...env, TERM: "xterm-256color", SHELL: "/bin/sh" },
      stdio: "pipe",
      timeoutSeconds: hangSeconds,
      onStart: (child) => (this.#child = child),
      onOutput: (text) => {
        this.#output += text;
        this.#notify?.();
      },
    });
  }

  public get screen(): string {
    return stripVTControlCharacters(this.#output);
  }

  /** Waits for a text that follows the last one. */
  public async see(text: string): Promise<void> {
    for (;;) {
      const index = this.screen.indexOf(text, this.#read);
      if (index >= 0) {
        this.#read = index + text.length;
        return;
      }
      const more = new Promise<void>((resolve) => (this.#notify = resolve));
      if (await Promise.race([more, this.ended]))
        throw new Error(`no "${text}" in:\n${this.screen}`);
    }
  }

  /** Presses keys at a prompt, once it is active. */
  public async press(prompt: string, pressed = keys.enter): Promise<void> {
    await this.see(`◆  ${prompt}`);
    this.#child?.stdin?.write(pressed);
  }

  public async type(prompt: string, value: string): Promise<void> {
    this.typed.push(value);
    await this.press(prompt, value + keys.enter);
  }
}
