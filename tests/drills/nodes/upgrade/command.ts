import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { parse, parseDocument, stringify } from "yaml";
import type { Stage } from "../../grounds/cluster/stage";
import type { Finished } from "../../../../lab/lab";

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

/** A stack file with other values in `hybrid:cluster`, by keys such as `gate.timeoutSeconds`; `undefined` removes a key. */
export function withValues(
  stackFile: string,
  values: Readonly<Record<string, string | number | undefined>>,
): string {
  const document = parseDocument(stackFile);
  for (const [key, value] of Object.entries(values)) {
    const keys = ["config", "hybrid:cluster", ...key.split(".")];
    if (value === undefined) document.deleteIn(keys);
    else document.setIn(keys, value);
  }
  return document.toString();
}
