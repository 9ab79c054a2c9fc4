import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { shellWord } from "../cli/base/terminal/shell";
import { projectDirectory } from "../config/root";
import type { Lab } from "./lab";

/** Runs the real `pulumi` on the lab's stack file, without prompts. */
export function pulumiScript({ forOperators, directory }: Lab, root: string): string {
  const { env, configFile, policies } = forOperators;
  const [, , ...packSettings] = policies;
  const file = `--config-file ${shellWord(configFile)}`;
  return [
    `cd ${shellWord(root)}`,
    `PATH=${shellWord(env["PATH"] ?? "")}`,
    // This command has no option for another stack file.
    `case "$*" in "stack change-secrets-provider"*) cd ${shellWord(directory)} ;; esac`,
    'case "$1" in',
    `up) set -- "$@" --skip-preview ${file} ;;`,
    `preview | refresh | destroy | import | config) set -- "$@" ${file} ;;`,
    "esac",
    'case "$*" in',
    `*"--policy-pack policies"*) set -- "$@" ${packSettings.map(shellWord).join(" ")} ;;`,
    "esac",
    'exec pulumi "$@"',
  ].join("\n");
}

/** Where an operator's command finds the stack file, the state and the `pulumi` of a lab. */
export function inLab(lab: Lab): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
  const { env } = lab.forOperators;
  const bin = path.join(lab.directory, "bin");
  mkdirSync(bin, { recursive: true });
  writeFileSync(
    path.join(bin, "pulumi"),
    `#!/bin/sh -eu\n${pulumiScript(lab, projectDirectory())}\n`,
    {
      mode: 0o700,
    },
  );
  return { cwd: lab.directory, env: { ...env, PATH: `${bin}:${env["PATH"] ?? ""}` } };
}
