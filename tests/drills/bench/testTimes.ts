import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runSync } from "../../../base/processes";
import { root } from "../../../base/root";
import { LabError } from "../../../lab/lab";
import { lastRelease, releaseCommit } from "../harness/releaseSources";
import { type Bench, durationText, type Figure } from "../harness/bench";
import { userEnvironment as env } from "./clones";
import { timed, type Timed } from "./processorTime";

/** All clones use those of this checkout. Each is copied after those that make builds it from. */
const tools = ["pulumi", "pulumi-language-nodejs", "pulumi-resource-pulumi-nodejs", "talos-config"];

/** The prerequisites of `make test` in both commits. */
const setupRule = "test-setup: build $(LAB_PACKAGES) $(PULUMI) $(BIN)/talos-config\n";

const failure = (command: string, { output }: Timed): LabError =>
  new LabError(`${output.split("\n").slice(-40).join("\n")}'${command}' failed. Fix: see above`);

/** Clones a commit, and installs all that its tests need. */
async function prepare(cwd: string, commit: string): Promise<void> {
  const step = async (...words: readonly string[]): Promise<void> => {
    const result = await timed(words, { cwd, env });
    if (result.code !== 0) throw failure(words.join(" "), result);
  };
  mkdirSync(cwd);
  await step("git", "clone", "--quiet", root, ".");
  await step("git", "checkout", "--quiet", "--detach", commit);
  const bin = path.join(".tools", "bin");
  mkdirSync(path.join(cwd, bin), { recursive: true });
  for (const tool of tools.map((name) => path.join(bin, name))) {
    if (existsSync(path.join(root, tool)))
      copyFileSync(path.join(root, tool), path.join(cwd, tool));
  }
  writeFileSync(path.join(cwd, ".tools", "setup.mk"), setupRule);
  await step("make", "--file", "Makefile", "--file", ".tools/setup.mk", "test-setup");
}

interface Suite {
  readonly commit: string;
  readonly command: "make" | "npm";
}

/** The measure of the others. */
const released: Suite = { commit: releaseCommit, command: "make" };

/** The tests of this checkout run first, because their failures matter most. */
const suites: readonly Suite[] = [
  { commit: "HEAD", command: "make" },
  released,
  { commit: "HEAD", command: "npm" },
];

interface Outcome {
  readonly cpuSeconds: number;
  /** Such as `12 passed, 0 failed, 0 skipped`. */
  readonly summary: string;
}

/**
 * Keeps the output and the logs of a clone. Its `jest.json` has the failures, and the duration of each file.
 *
 * @returns their folder
 */
function keepLogs(cwd: string, { code, output, cpuSeconds }: Timed): string {
  const kept = path.join(root, ".tools", "log", "bench-tests", path.basename(cwd));
  rmSync(kept, { recursive: true, force: true });
  cpSync(path.join(cwd, ".tools", "log"), kept, { recursive: true });
  writeFileSync(path.join(kept, "output.log"), output);
  const commit = runSync("git", ["rev-parse", "HEAD"], { cwd }).stdout.trim();
  writeFileSync(
    path.join(kept, "result.json"),
    `${JSON.stringify({ commit, code, cpuSeconds })}\n`,
  );
  return path.relative(root, kept);
}

/** A failed test does not void the measurement: the summary reports it. */
async function test(
  cwd: string,
  { command }: Suite,
  say: (text: string) => void,
): Promise<Outcome> {
  const result = await timed([command, "test"], { cwd, env });
  const logs = keepLogs(cwd, result);
  const file = path.join(cwd, ".tools", "log", "summary-program");
  const ofMake = existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
  const summary = command === "make" ? ofMake : /^Tests: +(.+)$/m.exec(result.output)?.[1];
  if (summary === undefined) throw failure(`${command} test`, result);
  const { code, cpuSeconds } = result;
  say(`${summary}; exit code ${code}; ${durationText(cpuSeconds)}; logs in ${logs}`);
  return { cpuSeconds, summary };
}

const nameOf = ({ commit, command }: Suite): string =>
  `\`${command} test\`${commit === "HEAD" ? "" : ` of release ${lastRelease}`}`;

function figuresOf(outcomes: ReadonlyMap<Suite, Outcome>): readonly Figure[] {
  const releasedSeconds = outcomes.get(released)?.cpuSeconds ?? Number.NaN;
  return [...outcomes].map(([suite, { cpuSeconds, summary }]) => ({
    what: `Processor time of ${nameOf(suite)} (${summary})`,
    value: `${durationText(cpuSeconds)}, ratio ${(cpuSeconds / releasedSeconds).toFixed(2)}`,
  }));
}

/** The processor time of `npm test` and `make test`, against `make test` of the last release. */
export const tests: Bench = {
  name: "tests",
  method:
    "The processor time of `make test` and `npm test`, against `make test` of the last release. Each suite runs once, in a new clone with empty caches, after its packages and tools are installed. The logs stay in `.tools/log/bench-tests/`.",
  run: async (_directory, say) => {
    // Outside of this checkout, whose packages Node would find.
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-tests-"));
    // Each suite has its own clone, so that it finds no cache of another.
    const cloneOf = ({ commit, command }: Suite): string =>
      path.join(directory, `${commit.toLowerCase()}-${command}`);
    try {
      for (const suite of suites) {
        say(`installing ${suite.commit} for ${suite.command} test …`);
        await prepare(cloneOf(suite), suite.commit);
      }
      const outcomes = new Map<Suite, Outcome>();
      for (const suite of suites) {
        say(`${nameOf(suite)} …`);
        outcomes.set(suite, await test(cloneOf(suite), suite, say));
      }
      return figuresOf(outcomes);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};
