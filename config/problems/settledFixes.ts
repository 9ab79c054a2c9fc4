import { type Change, fixOf } from "./fix";
import { parsePath, type Problem } from "./problem";
import { isRecord } from "../../base/values";

type Value = NonNullable<Change["value"]>;

/** Each trial validates the whole stack file again. */
const maximumProblems = 8;
const maximumRounds = 3;

/** A copy of a value with one setting changed. */
function changed(
  parent: unknown,
  [key, ...below]: readonly (string | number)[],
  value: Value,
): unknown {
  if (key === undefined) return value;
  if (typeof key === "string") {
    const map = isRecord(parent) ? parent : {};
    return { ...map, [key]: changed(map[key], below, value) };
  }
  const list: unknown[] = Array.isArray(parent) ? Array.from<unknown>(parent) : [];
  list[key] = changed(list[key], below, value);
  return list;
}

/** The value that a fix gives to the problem's own setting. A limit, as in `<at least 2>`, counts as one. */
function proposedValue(problem: Problem): Value | undefined {
  const { remedy } = problem;
  if (remedy.kind !== "changes" || remedy.alternative !== undefined) return undefined;
  const [change, ...more] = remedy.changes;
  if (change?.path !== problem.path || more.length > 0) return undefined;
  return change.isPlaceholder ? change.limit : change.value;
}

/**
 * Tries the value of each fix. If another check refuses it and proposes a value itself, the fix gets that one:
 * the schema allows a VM with 2048 MiB, but Galera and Vault need more.
 *
 * @param problemsOf validates an input
 */
export function withSettledFixes(
  problems: readonly Problem[],
  input: unknown,
  problemsOf: (input: unknown) => readonly Problem[],
): readonly Problem[] {
  const settled = (problem: Problem, round = 0): Problem | undefined => {
    const value = proposedValue(problem);
    if (value === undefined || round === maximumRounds) return undefined;
    const next = problemsOf(changed(input, parsePath(problem.path), value)).find(
      ({ path, isWarning }) => path === problem.path && !isWarning,
    );
    return next === undefined ? problem : settled(next, round + 1);
  };
  return problems.map((problem, index) => {
    const last = index < maximumProblems ? settled(problem) : undefined;
    return last === undefined ? problem : { ...problem, ...fixOf(last.remedy) };
  });
}
