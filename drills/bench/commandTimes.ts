import path from "node:path";
import { run } from "../../config/base/processes";
import { root } from "../../config/base/root";
import { LabError } from "../../lab/lab";
import { type Bench, median, rounds } from "../harness/bench";

const header = ["| command | measured |", "| --- | ---: |"];

/** Without the variables of `make bench`. */
export const inherited = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({
  ...env,
  MAKEFLAGS: "",
  MAKELEVEL: undefined,
  NAME: undefined,
  ROUNDS: undefined,
});

/** A PATH without the directories of this checkout. */
export const withoutOwnTools = (searchPath = ""): string =>
  searchPath
    .split(path.delimiter)
    .filter((directory) => !directory.startsWith(root))
    .join(path.delimiter);

/** Runs a target of the Makefile. @returns its duration and its output */
export async function timeTarget(
  target: string,
  say: (text: string) => void,
  { cwd = root, env = process.env } = {},
): Promise<{ readonly seconds: number; readonly text: string }> {
  say(`make ${target} …`);
  const start = performance.now();
  const { code, output: text } = await run("make", [target], {
    cwd,
    interrupts: "group",
    env: inherited(env),
  });
  if (code !== 0) {
    const end = text.split("\n").slice(-40).join("\n");
    throw new LabError(`${end}'make ${target}' failed. Fix: run it to see all errors`);
  }
  return { seconds: (performance.now() - start) / 1_000, text };
}

/** The duration of `make preview`, after one run that fills the caches. */
export const preview: Bench = {
  name: "preview",
  title: "Preview",
  run: async (_directory, say) => {
    const seconds: number[] = [];
    while (seconds.length <= rounds) seconds.push((await timeTarget("preview", say)).seconds);
    const measured = median(seconds.slice(1)).toFixed(1);
    return [...header, `| \`make preview\`, median of ${rounds} | ${measured} s |`].join("\n");
  },
};
