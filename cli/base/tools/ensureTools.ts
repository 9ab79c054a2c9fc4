import path from "node:path";
import { projectDirectory } from "../../../config/base/root";
import { talosctlFor } from "../../../config/base/versions";
import { isInsideLab } from "../lab/insideLab";
import { Progress } from "../terminal/progress";
import { shellWord } from "../terminal/shell";
import { install } from "./install";
import { type Installation, UnavailableToolError } from "./installation";
import { newerTalosctl, type ToolName, toolOf } from "./recipes";

/** What a run of the program needs. */
export const engineTools: readonly ToolName[] = ["pulumi", "gateway-api"];

/** The second one has the project's Node.js. Pulumi runs the program with the one on PATH, which may be too old. */
const programDirectories = (project: string): readonly string[] => [
  path.join(project, ".tools", "bin"),
  path.join(project, "node_modules", ".bin"),
];

/** The command that gives the user's shell the tools of a project. */
export const pathCommand = (project: string): string =>
  `export PATH=${shellWord(programDirectories(project).join(path.delimiter))}:"$PATH"`;

/** Installs the talosctl for the newest Talos that a stack file of the project names. It also serves older nodes. */
async function installTalosctl(installation: Installation): Promise<void> {
  const { writtenTalosVersions } = await import("./talosVersion");
  const release = talosctlFor(...writtenTalosVersions(projectDirectory()));
  if (release === talosctlFor()) return install(toolOf("talosctl"), installation);
  try {
    await install(newerTalosctl(release), installation);
    // Machine configs keep the format that the provider reads, and a newer talosctl accepts keys that it rejects.
    await install(toolOf("talos-config"), installation);
  } catch (error) {
    if (!(error instanceof UnavailableToolError)) throw error;
    installation.progress.say(`warning: ${error.message}`);
    await install(toolOf("talosctl"), installation);
  }
}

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
  const installation = { directory, env, interruption, progress };
  for (const name of names) {
    await (name === "talosctl"
      ? installTalosctl(installation)
      : install(toolOf(name), installation));
  }
  // The lab's PATH has both directories, and its own `pulumi` must stay before them.
  if (isInsideLab()) return;
  const first = programDirectories(projectDirectory());
  const others = env["PATH"]?.split(path.delimiter).filter((one) => !first.includes(one)) ?? [];
  env["PATH"] = [...first, ...others].join(path.delimiter);
}
