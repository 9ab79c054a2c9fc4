import { readFileSync } from "node:fs";
import path from "node:path";
import { toolDirectory } from "../../simulation/installation";
import { type RunningProcess, runningProcesses } from "../../simulation/runningProcesses";

/** Pulumi's home directory, which every process inherits from the engine that started it. */
function engineHomeOf(pid: number): string {
  try {
    const variables = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
    return variables.find((variable) => variable.startsWith("PULUMI_HOME="))?.slice(12) ?? "";
  } catch {
    // The process has ended, or belongs to another user.
    return "";
  }
}

const isLabProgram = (program: string): boolean =>
  program === process.execPath || path.dirname(program) === toolDirectory;

/** The supervisor and control plane of a lab, and every engine with its program and plugins. */
export function labProcesses(directory: string): readonly RunningProcess[] {
  const isInside = (text: string): boolean => text === directory || text.includes(`${directory}/`);
  return runningProcesses().filter(
    ({ pid, command: [program = "", ...args] }) =>
      pid !== process.pid &&
      (engineHomeOf(pid).startsWith(`${directory}/`) ||
        (isLabProgram(program) && args.some(isInside))),
  );
}

/** Engines that work on the stack of a lab. */
export const enginesOf = (directory: string): readonly RunningProcess[] =>
  labProcesses(directory).filter(
    ({ command: [program = ""] }) => path.basename(program) === "pulumi",
  );
