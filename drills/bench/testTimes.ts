import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../config/root";
import { LabError } from "../../lab/lab";
import { releaseCommit } from "../harness/releaseSources";
import type { Bench } from "../harness/bench";
import { inherited, withoutOwnTools } from "./commandTimes";
import { timed, type Timed } from "./processorTime";

/** Both commits use those of this checkout. Each is copied after those that make builds it from. */
const tools = ["pulumi", "pulumi-language-nodejs", "pulumi-resource-pulumi-nodejs", "talos-config"];

/** The prerequisites of `make test` in both commits. */
const setupRule = "test-setup: build $(LAB_PACKAGES) $(PULUMI) $(BIN)/talos-config\n";

const env = inherited({ ...process.env, PATH: withoutOwnTools(process.env["PATH"]) });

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

/** A failed test does not void the measurement: the summary reports it. */
async function test(cwd: string): Promise<{ readonly minutes: number; readonly summary: string }> {
  const result = await timed(["make", "test"], { cwd, env });
  const file = path.join(cwd, ".tools", "log", "summary-program");
  if (!existsSync(file)) throw failure("make test", result);
  if (result.code !== 0) process.stderr.write(result.output);
  return { minutes: result.cpuSeconds / 60, summary: readFileSync(file, "utf8").trim() };
}

/** The processor time of `make test` in new clones of the last commit and of the release. */
export const tests: Bench = {
  name: "tests",
  title: "Tests",
  run: async (_directory, say) => {
    // Outside of this checkout, whose packages Node would find.
    const directory = mkdtempSync(path.join(tmpdir(), "hybrid-tests-"));
    const cloneOf = (commit: string): string => path.join(directory, commit.toLowerCase());
    try {
      for (const commit of [releaseCommit, "HEAD"]) {
        say(`installing ${commit} …`);
        await prepare(cloneOf(commit), commit);
      }
      say("make test of HEAD …");
      const ours = await test(cloneOf("HEAD"));
      say(`${ours.minutes.toFixed(1)} min of processor time. make test of ${releaseCommit} …`);
      const released = await test(cloneOf(releaseCommit));
      const row = (name: string, { minutes, summary }: typeof ours): string =>
        `| ${name} | ${summary} | ${minutes.toFixed(1)} min | ${(minutes / released.minutes).toFixed(2)} |`;
      return [
        "| `make test`, one run | tests | processor time | ratio |",
        "| --- | --- | ---: | ---: |",
        row(`\`${releaseCommit}\``, released),
        row("this version", ours),
      ].join("\n");
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};
