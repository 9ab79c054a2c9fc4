import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { parse, stringify } from "yaml";
import { run } from "../../../config/processes";
import { program } from "../../../config/root";
import type { DrillContext } from "../../harness/drill";
import type { Stage } from "../../grounds/cluster/stage";
import type { Finished } from "../../../lab/lab";
import { inLab } from "../../../lab/operatorShell";

interface CommandRun {
  readonly options?: readonly string[];
  /** To the command's question. */
  readonly answer?: string;
  readonly onLine?: (line: string, command: ChildProcess) => void;
}

/** Runs the file of an operator's command in a drill. */
export async function runCommand(
  { lab, signal }: Stage,
  file: string,
  { options = [], answer = "yes", onLine }: CommandRun,
  variables: NodeJS.ProcessEnv = {},
): Promise<Finished> {
  const { cwd, env } = inLab(lab);
  const { code, output } = await run(process.execPath, [...program(file), ...options], {
    cwd,
    env: { ...env, ...variables },
    input: `${answer}\n`,
    signal,
    onStart: (child) => {
      for (const stream of [child.stdout, child.stderr]) {
        if (stream) createInterface(stream).on("line", (line) => onLine?.(line, child));
      }
    },
  });
  signal.throwIfAborted();
  writeFileSync(path.join(lab.directory, "log", "commands.log"), output, { flag: "a" });
  return { code, output };
}

/** Runs the command of `hybrid upgrade` in a drill. */
export const runUpgrade = (
  stage: Stage,
  { options = ["--gpu"], ...rest }: CommandRun = {},
): Promise<Finished> =>
  runCommand(stage, "cli/upgrade/main.ts", { ...rest, options: ["lab", ...options] });

/** Checks the exit code of a command and a text in its output. */
export function checkEnd(
  context: DrillContext,
  { code, output }: Finished,
  text: string,
  succeeds = false,
): void {
  context.check(
    `prints "${text}"`,
    ((code === 0) === succeeds && output.includes(text)) || output,
    true,
  );
}

/** The sections of a stack file that drills edit. */
export interface Sections {
  "hybrid:sites": Record<"vps" | "home", { extensions?: readonly string[] }>;
  "hybrid:nodes": object[];
  "hybrid:apps"?: readonly object[];
  "hybrid:appBackups"?: object;
}

/** A stack file after an edit of its sections. */
export function edited(stackFile: string, edit: (sections: Sections) => void): string {
  const file = parse(stackFile) as { readonly config: Sections };
  edit(file.config);
  return stringify(file);
}

/** A stack file with other values; `undefined` removes a key. */
export const withValues = (
  stackFile: string,
  values: Readonly<Record<string, string | undefined>>,
): string =>
  Object.entries(values).reduce(
    (text, [key, value]) =>
      text.replace(new RegExp(`${key}: .*`), value === undefined ? "" : `${key}: ${value}`),
    stackFile,
  );
