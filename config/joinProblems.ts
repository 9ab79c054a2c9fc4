import { formatProblem, removedEntry } from "./problems/configError";
import { isError, type Problem } from "./problems/problem";
import type { StackDocument } from "./file/stackDocument";

/** Whether the fix of another problem solves this one, so that a second fix would do harm. */
function followsFrom({ path, cause }: Problem, other: Problem): boolean {
  if (cause === "missing") {
    const isMisspelt =
      other.meantPath === path || (other.meantPath === "config" && !/[.[]/.test(path));
    // Checks see an invalid value as missing.
    const isInvalid = other.path === path && other.cause !== "missing";
    return isMisspelt || isInvalid || (other.line !== undefined && other.path === path);
  }
  return other.isMisread === true && other.path === path && cause !== "unknownKey";
}

/**
 * Joins the problems of a stack file's text with those of its settings.
 *
 * @param warn receives each problem that does not stop a command
 * @param withHidden adds the errors that misspelt keys hide
 * @returns all other problems
 */
export function joinProblems(
  problems: readonly Problem[],
  { stack, file }: { readonly stack: string | undefined; readonly file: StackDocument | undefined },
  warn: (message: string, problem: Problem) => void,
  withHidden: (errors: readonly Problem[]) => readonly Problem[] = (errors) => errors,
): readonly Problem[] {
  const all = [...(file?.problems ?? []), ...problems];
  for (const problem of all)
    if (problem.isWarning) warn(formatProblem(problem, stack, file), problem);
  const errors = withHidden(all.filter(isError));
  // A second fix for a removed entry would change the entry after it.
  const removals = new Map(errors.toReversed().map((problem) => [removedEntry(problem), problem]));
  const isRemoved = (problem: Problem): boolean =>
    [...problem.path.matchAll(/\]/g)].some(
      ({ index }) => (removals.get(problem.path.slice(0, index + 1)) ?? problem) !== problem,
    );
  return errors.filter(
    (problem) =>
      problem.line !== undefined ||
      !(isRemoved(problem) || errors.some((other) => followsFrom(problem, other))),
  );
}
