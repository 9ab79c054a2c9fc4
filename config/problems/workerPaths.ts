import { textOrEmpty, valueAt } from "../../base/values";
import type { WithWorkers } from "../model/nodes/allNodes";
import { textFix } from "./fix";
import { fixInCode } from "./printedFix";
import type { Problem } from "./problem";
import { keyName } from "./wording";

/* In the path of a problem, the added workers continue the indices of `nodes`, as in `allNodes`. */

/** A path below `nodes[…]` as the author of a TalosNode wrote it. Undefined for any other path. */
export function workerKeyName(
  { nodes = [], addedWorkers = [] }: WithWorkers<unknown>,
  path: string,
): string | undefined {
  const [, index, below] = /^nodes\[(\d+)](.*)$/.exec(path) ?? [];
  const position = Number(index) - nodes.length;
  if (below === undefined || position < 0 || position >= addedWorkers.length) return undefined;
  const name = textOrEmpty(valueAt(addedWorkers[position], "name")) || `number ${position + 1}`;
  return `node${below} of the TalosNode ${name}`;
}

/** The entry at an index of `allNodes`, or a key below it such as `.serverType`, as its author wrote it. */
export function nodeKeyName(cluster: WithWorkers<unknown>, index: number, below = ""): string {
  const path = `nodes[${index}]${below}`;
  return workerKeyName(cluster, path) ?? keyName(path);
}

/** Names the TalosNode wherever a problem has the path of an added worker. No command can edit such a path. */
export function namingWorkers(cluster: WithWorkers<unknown>, problem: Problem): Problem {
  const nameOf = (path: string): string | undefined => workerKeyName(cluster, path);
  const inText = (text: string): string =>
    text.replaceAll(
      /\bhybrid:(nodes\[\d+](?:\.\w+|\[\d+])*)/g,
      (key, path: string) => nameOf(path) ?? key,
    );
  const { remedy } = problem;
  const label = nameOf(problem.path);
  const named = { ...problem, ...(label && { label }), message: inText(problem.message) };
  if (remedy.kind === "changes" && remedy.changes.some(({ path }) => nameOf(path)))
    return { ...named, ...textFix(fixInCode(remedy, (path) => nameOf(path) ?? keyName(path))) };
  if (remedy.kind === "edit" && (label !== undefined || inText(remedy.edit) !== remedy.edit))
    return { ...named, ...textFix(`in the program, ${inText(remedy.edit)}`) };
  return named;
}
