import { mkdirSync } from "node:fs";
import path from "node:path";
import { type Bench, durationText, type Figure } from "../harness/bench";
import { inNewClone, timeCommand, userEnvironment } from "./clones";

/** No cache and no tool of this checkout. Only the user's settings of npm and Go stay, for their registries. */
function environment(home: string): NodeJS.ProcessEnv {
  const { HOME = "", XDG_CONFIG_HOME = path.join(HOME, ".config") } = process.env;
  const isCache = (name: string): boolean => /cache|^GOPATH$/i.test(name);
  return {
    npm_config_userconfig: path.join(HOME, ".npmrc"),
    GOENV: path.join(XDG_CONFIG_HOME, "go", "env"),
    ...Object.fromEntries(Object.entries(userEnvironment).filter(([name]) => !isCache(name))),
    HOME: home,
  };
}

/** The installation steps in the output of a command that take ten seconds or more. */
const phasesIn = (line: string, output: string): readonly Figure[] =>
  [...output.matchAll(/^((?:building|downloading|installing) .*): ([\d.]+) s$/gm)]
    .filter(([, , seconds]) => Number(seconds) >= 10)
    .map(([, phase = "", seconds]) => ({
      what: `Phase of \`${line}\`: ${phase}`,
      value: durationText(Number(seconds)),
    }));

function measureClone(line: string, releases: string): Promise<readonly Figure[]> {
  return inNewClone(async (clone) => {
    const home = path.join(path.dirname(clone), "home");
    mkdirSync(home);
    const env = { ...environment(home), RELEASES: releases };
    const { seconds, output } = await timeCommand(line, clone, env);
    const whole = { what: `Duration of \`${line}\``, value: durationText(seconds) };
    return [whole, ...phasesIn(line, output)];
  });
}

const firstRun = (name: string, releases: "on" | "off", method: string): Bench => ({
  name,
  method,
  run: async (_directory, say, interruption) => {
    const figures: Figure[] = [];
    for (const line of ["./hybrid preview --stack prod", "./hybrid lab"]) {
      interruption.throwIfAborted();
      say(`${line} …`);
      figures.push(...(await measureClone(line, releases)));
    }
    return figures;
  },
});

/** The duration of the first commands in a new clone with an empty home directory. */
export const firstRuns: readonly Bench[] = [
  firstRun(
    "first-run",
    "on",
    "Each command runs in a new clone with an empty home directory, so it downloads the packages and the tools. Debian packages stay installed.",
  ),
  firstRun(
    "from-source",
    "off",
    "Like `first-run`, but with `RELEASES=off`, so each command builds the tools from source. The phases of `hybrid lab` overlap.",
  ),
];
