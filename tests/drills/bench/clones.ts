import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run, runSync } from "../../../base/processes";
import { root } from "../../../base/root";
import { LabError } from "../../../lab/lab";
import { stopSupervisor } from "../../../lab/supervisor/control";

/* Runs commands in a new clone, as a reader of the README does. */

const withoutOwnTools = (searchPath = ""): string =>
  searchPath
    .split(path.delimiter)
    .filter((directory) => !directory.startsWith(root))
    .join(path.delimiter);

/** The user's variables, without those of `make bench`, and without this checkout on PATH. */
export const userEnvironment: NodeJS.ProcessEnv = {
  ...process.env,
  PATH: withoutOwnTools(process.env["PATH"]),
  MAKEFLAGS: "",
  MAKELEVEL: undefined,
  NAME: undefined,
  ROUNDS: undefined,
};

function runOrThrow(program: string, ...args: readonly string[]): void {
  const { code, stderr } = runSync(program, args, { cwd: root });
  if (code !== 0) throw new Error(`${program}: ${stderr.trim()}`);
}

/** Clones `HEAD`. Afterwards, it stops the clone's lab, and removes the clone with all that is beside it. */
export async function inNewClone<Result>(
  work: (clone: string) => Promise<Result>,
): Promise<Result> {
  // Outside of this checkout, whose packages Node would find.
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-bench-"));
  const clone = path.join(directory, "hybrid");
  try {
    runOrThrow("git", "clone", "--quiet", root, clone);
    return await work(clone);
  } finally {
    await stopSupervisor(path.join(clone, ".lab", "lab"));
    // Go makes its modules read-only.
    runOrThrow("chmod", "-R", "u+w", directory);
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Runs a line of the shell, which must succeed. */
export async function timeCommand(
  line: string,
  cwd: string,
  env = userEnvironment,
): Promise<{ readonly seconds: number; readonly output: string }> {
  const start = performance.now();
  const { code, output } = await run("sh", ["-c", line], { cwd, env, interrupts: "group" });
  if (code !== 0) {
    const end = output.split("\n").slice(-40).join("\n");
    throw new LabError(`${end}'${line}' failed. Fix: run it in a new clone to see all errors`);
  }
  return { seconds: (performance.now() - start) / 1_000, output };
}
