import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../config/base/processes";
import { root } from "../../config/base/root";
import { stopSupervisor } from "../../lab/supervisor/control";
import type { Bench } from "../harness/bench";
import { timeTarget, withoutOwnTools } from "./commandTimes";

function output(command: string, ...args: readonly string[]): string {
  const { code, stdout, stderr } = runSync(command, args, { cwd: root });
  if (code !== 0) throw new Error(`${command}: ${stderr.trim()}`);
  return stdout.trim();
}

/** No cache and no tool of this checkout. Only the user's settings of npm and Go stay, for their registries. */
function environment(home: string): NodeJS.ProcessEnv {
  const { PATH = "", HOME = "", XDG_CONFIG_HOME = path.join(HOME, ".config") } = process.env;
  const isCache = (name: string): boolean => /cache|^GOPATH$/i.test(name);
  return {
    npm_config_userconfig: path.join(HOME, ".npmrc"),
    GOENV: path.join(XDG_CONFIG_HOME, "go", "env"),
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isCache(name))),
    HOME: home,
    PATH: withoutOwnTools(PATH),
  };
}

/** The installation steps in the output of make that take ten seconds or more, with their durations. */
const phasesIn = (text: string): string =>
  [...text.matchAll(/^((?:building|downloading|installing) .*): ([\d.]+) s$/gm)]
    .filter(([, , seconds]) => Number(seconds) >= 10)
    .map(([, phase = "", seconds]) => `${phase}: ${Number(seconds).toFixed(0)} s`)
    .join("; ");

async function measureClone(
  target: string,
  releases: string,
  say: (text: string) => void,
): Promise<string> {
  // Outside of this checkout, whose packages Node would find.
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-first-run-"));
  const [cwd, home] = [path.join(directory, "hybrid"), path.join(directory, "home")];
  try {
    mkdirSync(home);
    output("git", "clone", "--quiet", root, cwd);
    const env = { ...environment(home), RELEASES: releases };
    const { seconds, text } = await timeTarget(target, say, { cwd, env });
    const duration = `${(seconds / 60).toFixed(1)} min`;
    say(`make ${target}: ${duration} since the clone`);
    return `| \`make ${target}\` | ${duration} | ${phasesIn(text)} |`;
  } finally {
    await stopSupervisor(path.join(cwd, ".lab", "lab"));
    // Go makes its modules read-only.
    output("chmod", "-R", "u+w", directory);
    rmSync(directory, { recursive: true, force: true });
  }
}

const firstRun = (name: string, title: string, releases: "on" | "off"): Bench => ({
  name,
  title,
  run: async (_directory, say, interruption) => {
    const rows = ["| command | since the clone | phases |", "| --- | ---: | --- |"];
    for (const target of ["preview", "lab"]) {
      interruption.throwIfAborted();
      rows.push(await measureClone(target, releases, say));
    }
    const isMirrored = releases === "on" && process.env["RELEASE_MIRROR"] !== undefined;
    return [...rows, ...(isMirrored ? ["\nThe tools came from `RELEASE_MIRROR`."] : [])].join("\n");
  },
});

/** The duration of the first commands in a new clone with an empty home directory. */
export const firstRuns: readonly Bench[] = [
  firstRun("first-run", "First run", "on"),
  firstRun("from-source", "First run from source", "off"),
];
