import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { parse, stringify } from "yaml";
import type { Stage } from "../../grounds/cluster/stage";
import type { Finished } from "../../../lab/lab";

interface CommandRun {
  readonly options?: readonly string[];
  /** To the command's question. */
  readonly answer?: string;
  readonly onLine?: (line: string, command: ChildProcess) => void;
}

/** Runs a command of the cluster's owner, and answers its question. */
async function answered(
  stage: Stage,
  args: readonly string[],
  { answer = "yes", onLine }: CommandRun = {},
): Promise<Finished> {
  const end = await (
    await stage.owner()
  ).hybrid(args, {
    input: `${answer}\n`,
    onStart: (child) => {
      for (const stream of [child.stdout, child.stderr]) {
        if (stream) createInterface(stream).on("line", (line) => onLine?.(line, child));
      }
    },
  });
  stage.signal.throwIfAborted();
  return end;
}

export const runUpgrade = (stage: Stage, run: CommandRun = {}): Promise<Finished> =>
  answered(stage, ["upgrade", ...(run.options ?? ["--gpu"])], run);

export const runReplaceNode = (
  stage: Stage,
  node: string,
  options: readonly string[] = [],
): Promise<Finished> => answered(stage, ["replace-node", node, ...options]);

/** The sections of a stack file that drills edit. */
export interface Sections {
  "hybrid:sites": Record<"vps" | "home", { extensions?: readonly string[] }>;
  "hybrid:nodes": object[];
  "hybrid:apps"?: readonly object[];
  "hybrid:appBackups"?: object;
}

/** A stack file after an edit of its sections. */
export function edited(stackFile: string, edit: (sections: Sections) => void): string {
  const file = parse(stackFile) as { readonly config: Sections };
  edit(file.config);
  return stringify(file);
}

/** The stack file of the lab names no Talos, so the key is added before that of Kubernetes. */
function withTalosKey(stackFile: string): string {
  if (stackFile.includes("talosVersion: ")) return stackFile;
  return stackFile.replace(/^( +)kubernetesVersion: /m, "$1talosVersion: unset\n$&");
}

/** A stack file with other values; `undefined` removes a key. */
export const withValues = (
  stackFile: string,
  values: Readonly<Record<string, string | undefined>>,
): string =>
  Object.entries(values).reduce(
    (text, [key, value]) =>
      text.replace(new RegExp(`${key}: .*`), value === undefined ? "" : `${key}: ${value}`),
    "talosVersion" in values ? withTalosKey(stackFile) : stackFile,
  );
