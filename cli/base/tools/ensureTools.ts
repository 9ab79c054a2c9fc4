import { existsSync } from "node:fs";
import path from "node:path";
import { isInsideLab, isSimulated } from "../../../config/run/simulatedRun";
import { projectDirectory } from "../../../base/root";
import { shellWord } from "../../../base/shell";
import { newestTalos } from "../../../catalog/talosVersions";
import { Progress } from "../terminal/progress";
import { installEtcdutl, installTalosctl } from "./clusterTools";
import { install } from "./install";
import { type ToolName, toolOf } from "./recipes";
import { ignoreFolder } from "../files/newFile";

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

interface Options {
  readonly progress?: Progress;
  /** The releases of Talos that talosctl and etcdutl must serve. It may run the other tools. Default: the newest. */
  readonly talosVersions?: () => Promise<readonly string[]>;
}

const followingTalos = { talosctl: installTalosctl, etcdutl: installEtcdutl };

const followsTalos = (name: ToolName): name is keyof typeof followingTalos =>
  name in followingTalos;

function putOnPath(): void {
  // The lab's PATH has both directories, and its own `pulumi` must stay before them.
  if (isInsideLab()) return;
  const { env } = process;
  const first = programDirectories(projectDirectory());
  const others =
    env["PATH"]?.split(path.delimiter).filter((folder) => !first.includes(folder)) ?? [];
  env["PATH"] = [...first, ...others].join(path.delimiter);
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
  { progress = new Progress({ screen: process.stderr }), talosVersions }: Options = {},
): Promise<void> {
  const directory = path.join(projectDirectory(), ".tools");
  const installation = { directory, env: process.env, interruption, progress };
  const isNew = !existsSync(directory);
  for (const name of names) if (!followsTalos(name)) await install(toolOf(name), installation);
  if (isNew && existsSync(directory)) ignoreFolder(directory);
  putOnPath();
  for (const name of names.filter(followsTalos)) {
    const versions = isSimulated() ? [] : await talosVersions?.();
    await followingTalos[name](versions ?? [newestTalos], installation);
  }
}
