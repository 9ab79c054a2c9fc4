import path from "node:path";
import { projectDirectory } from "../../config/root";
import { Progress } from "../shared/progress";
import { install } from "./install";
import { type ToolName, toolOf } from "./recipes";

export type { ToolName };

/** What a run of the program needs. */
export const engineTools: readonly ToolName[] = ["pulumi", "gateway-api"];

/**
 * Installs the tools that are missing, and puts them on the PATH of this process, with the project's Node.js.
 * Prints nothing if none is missing.
 *
 * @throws Error that names the fix, or the reason of `interruption`
 */
export async function ensureTools(
  names: readonly ToolName[],
  interruption: AbortSignal,
  progress: Progress = new Progress({ screen: process.stderr }),
): Promise<void> {
  const { env } = process;
  const directory = path.join(projectDirectory(), ".tools");
  for (const name of names) await install(toolOf(name), { directory, env, interruption, progress });
  const first = [
    path.join(directory, "bin"),
    path.join(projectDirectory(), "node_modules", ".bin"),
  ];
  const others = env["PATH"]?.split(path.delimiter).filter((one) => !first.includes(one)) ?? [];
  env["PATH"] = [...first, ...others].join(path.delimiter);
}
