import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { labStack } from "../cli/stack/selectStack";
import { logFileOf } from "../cli/stack/state/runEngine";
import { skippable } from "../cli/deploy/up/skippableChecks";
import { shellWord } from "../base/shell";
import { withFilesBeside } from "../config/file/filesBeside";
import { insideLabVariable } from "../config/run/simulatedRun";
import { program } from "../base/root";
import { readStackFileAt } from "../platform/stackFile/stackFile";
import { features } from "../platform/features";
import type { Lab } from "./lab";

/** Where a command runs. */
export interface Shell {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The arguments of `node` that run `hybrid`. */
export const hybridProgram: readonly string[] = program("cli/main.ts");

/** The log of `hybrid up`, as its messages name it. In `inLabProject`, it is a link to the lab's log. */
export const upLogFile: string = logFileOf({ directory: ".", stack: labStack }, "up");

/** Options of `hybrid up` on a lab, which has no API of Proxmox and no bucket, and downloads no chart. */
export const labUpOptions: readonly string[] = [
  "--yes",
  ...skippable.map((check) => `--skip-check=${check}`),
];

/** Runs the real `pulumi` on the lab's stack file, without prompts. */
function pulumiScript({ forOperators, directory, root }: Lab): string {
  const { env, configFile, policies } = forOperators;
  const [, pack = "", ...packSettings] = policies;
  const file = `--config-file ${shellWord(configFile)}`;
  return [
    `cd ${shellWord(root)}`,
    `PATH=${shellWord(env["PATH"] ?? "")}`,
    // These commands have no option for another stack file, and write a salt into the one that they find.
    `case "$*" in "stack change-secrets-provider"* | "stack history"*) cd ${shellWord(directory)} ;; esac`,
    'case "$1" in',
    `up) set -- "$@" --skip-preview ${file} ;;`,
    `preview | refresh | destroy | import | config) set -- "$@" ${file} ;;`,
    "esac",
    // The folder of the command has no policy pack.
    `for word; do shift; case "$word" in policies | /*/policies) word=${shellWord(pack)} ;; esac; set -- "$@" "$word"; done`,
    'case "$*" in',
    `*"--policy-pack "*) set -- "$@" ${packSettings.map(shellWord).join(" ")} ;;`,
    "esac",
    'exec pulumi "$@"',
  ].join("\n");
}

/** Where an operator's command finds the stack file, the state and the `pulumi` of a lab. */
export function inLab(lab: Lab): Shell {
  const { env } = lab.forOperators;
  const bin = path.join(lab.directory, "bin");
  mkdirSync(bin, { recursive: true });
  writeFileSync(path.join(bin, "pulumi"), `#!/bin/sh -eu\n${pulumiScript(lab)}\n`, { mode: 0o700 });
  const PATH = `${bin}:${env["PATH"] ?? ""}`;
  return { cwd: lab.directory, env: { ...env, PATH, [insideLabVariable]: "true" } };
}

/**
 * The same in a folder of the lab that has only the files of a project. `hybrid up` needs such a folder, because it
 * stops when a file of its project changes.
 */
export function inLabProject(lab: Lab, folder: string): Shell {
  const cwd = path.join(lab.directory, folder);
  const { configFile } = lab.forOperators;
  const vacated = (name: string): string => {
    const file = path.join(cwd, name);
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    rmSync(file, { force: true });
    return file;
  };
  symlinkSync(configFile, vacated(path.basename(configFile)));
  symlinkSync(path.join(lab.directory, "Pulumi.yaml"), vacated("Pulumi.yaml"));
  symlinkSync(lab.logFile, vacated(upLogFile));
  // A stack file may not name a link that leaves its project.
  const { texts } = withFilesBeside(lab.root, readStackFileAt(configFile, features).sections);
  for (const [name, text] of Object.entries(texts)) writeFileSync(vacated(name), text);
  return { ...inLab(lab), cwd };
}
