import type { z } from "zod";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { UnavailableError } from "../../base/unavailableError";

/** An answer that cannot be used. Its question is asked again. */
export class InvalidAnswer extends UnavailableError {
  public constructor(message: string, fix = "give another value") {
    super(message, fix);
  }
}

/** Removes the white space and the quotation marks that come along with a pasted value. */
export const withoutPadding = (text: string): string =>
  text
    .trim()
    .replace(/^(["'])(.*)\1$/s, "$2")
    .trim();

export const listIn = (text: string): readonly string[] => text.split(/[\s,;]+/).filter(Boolean);

/** The value of a text, in any spelling that the stack file accepts. @throws InvalidAnswer */
export function parseAnswer<T>(schema: z.ZodType<T>, text: string, expected: string): T {
  const result = schema.safeParse(cleanForm(schema, text));
  if (result.success) return result.data;
  throw new InvalidAnswer(`expected ${expected}, got ${formatValue(text)}`);
}

/** @param problems of a check of the stack file. @throws InvalidAnswer with the first error */
export function refuseProblems(problems: readonly Problem[]): void {
  const error = problems.find(({ isWarning }) => !isWarning);
  if (error !== undefined) throw new InvalidAnswer(error.message);
}
