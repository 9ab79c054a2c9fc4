import { z } from "zod";
import { editFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";

/* `hybrid import` writes `<decide: …>` in place of a value that only the owner knows. */

/** @param question what to write in its place */
export const marked = (question: string): string => `<decide: ${question}>`;

/** The marked values below a value, each with its path and its question. */
export function marksIn(
  value: unknown,
  keys: readonly PropertyKey[],
): readonly (readonly [path: string, question: string])[] {
  if (typeof value === "string") {
    const question = /^<decide: (.*)>$/s.exec(value)?.[1];
    return question === undefined ? [] : [[z.core.toDotPath(keys), question]];
  }
  if (typeof value !== "object" || value === null) return [];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([key, below]) => marksIn(below, [...keys, key]));
}

const isWithin = (path: string, outer: string): boolean =>
  path === outer || path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`);

/** Refuses each marked value of `apps`. Its question replaces the other problems of that value. */
export function withMarkedValues(apps: unknown, found: readonly Problem[]): readonly Problem[] {
  const marks = marksIn(apps, ["apps"]);
  const isOfMark = ({ path }: Problem): boolean =>
    /^apps\[\d+\]./.test(path) && marks.some(([own]) => isWithin(own, path) || isWithin(path, own));
  return [
    ...marks.map(([path, question]) => ({
      path,
      message: `expected your decision, got the mark of 'hybrid import': ${question}`,
      ...editFix("replace the marked value, or remove its key"),
    })),
    ...found.filter((problem) => !isOfMark(problem)),
  ];
}
