import { z } from "zod";
import { encryptedPaths } from "./encryptedSettings";
import { textFix } from "../../config/problems/fix";
import { printedEdit } from "../../config/problems/printedFix";
import { parsePath, type Problem } from "../../config/problems/problem";
import { parseStackFile } from "./stackText";
import type { ParsedStackFile } from "./parsedStackFile";
import { validate } from "../settings/validate";
import { joinProblems } from "../../config/joinProblems";

/** Each round reaches one level deeper. A key behind an alias could be renamed back and forth. */
const maximumRounds = 6;

/** The text with the right names in place of misspelt keys. All lines keep their numbers. */
function renamedText(errors: readonly Problem[], file: ParsedStackFile): string {
  const names = new Map(
    errors.flatMap(({ path, rename }) => {
      const range = rename && file.yaml.keyRange(rename.at ?? file.documentPath(parsePath(path)));
      return range ? [[range, JSON.stringify(rename.to)] as const] : [];
    }),
  );
  return [...names]
    .sort(([[left]], [[right]]) => right - left)
    .reduce(
      (text, [[start, end], name]) => text.slice(0, start) + name + text.slice(end),
      file.text,
    );
}

/** The errors that a file shows without its encrypted values. */
function errorsOf(file: ParsedStackFile): readonly Problem[] {
  const encrypted = encryptedPaths(file).map((path) => `${z.core.toDotPath(path)}.`);
  return [
    ...file.problems,
    ...validate(file.sections, file.features, { addedWorkers: file.program?.workers }).problems,
  ].filter(
    ({ path, isWarning }) =>
      !isWarning && !encrypted.some((prefix) => `${path}.`.startsWith(prefix)),
  );
}

const has = (problems: readonly Problem[], { path, message }: Problem): boolean =>
  problems.some((other) => other.path === path && other.message === message);

/**
 * Adds the errors that misspelt keys hide, and removes those that they cause. The added fixes are edits:
 * a command would create the right key next to the misspelt one.
 */
function withRenamedKeys(
  errors: readonly Problem[],
  stack: string | undefined,
  file: ParsedStackFile,
  round = 0,
): readonly Problem[] {
  const text = renamedText(errors, file);
  if (text === file.text || round === maximumRounds) return errors;
  const renamed = parseStackFile(text, file.features);
  const [before, after] = [errorsOf(file), errorsOf(renamed)];
  const kept = errors.filter(
    (problem) => problem.rename !== undefined || !has(before, problem) || has(after, problem),
  );
  const added = after
    .filter((problem) => !has(before, problem) && !has(errors, problem))
    .map((problem) => {
      const edit = printedEdit(problem, stack, renamed);
      return edit === undefined ? problem : { ...problem, ...textFix(edit) };
    });
  return withRenamedKeys([...kept, ...added], stack, renamed, round + 1);
}

/** As `joinProblems`, with the errors that the misspelt keys of the file hide. */
export const joinFileProblems = (
  problems: readonly Problem[],
  {
    stack,
    file,
  }: { readonly stack: string | undefined; readonly file: ParsedStackFile | undefined },
  warn: (message: string, problem: Problem) => void,
): readonly Problem[] =>
  joinProblems(
    problems,
    { stack, file },
    warn,
    file && ((errors) => withRenamedKeys(errors, stack, file)),
  );
