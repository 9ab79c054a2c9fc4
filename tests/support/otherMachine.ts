import path from "node:path";
import { run, type RunResult, type SyncOptions } from "../../base/processes";
import { program } from "../../base/root";

/** Runs a file of hybrid in a Node.js that reports another machine, such as `darwin-arm64`. */
export const runOn = (
  MACHINE: string,
  [file = "", ...args]: readonly string[],
  { cwd, env }: SyncOptions,
): Promise<RunResult> =>
  run(
    process.execPath,
    ["--require", path.join(__dirname, "machinePreload.js"), ...program(file), ...args],
    { cwd, env: { ...env, MACHINE } },
  );
