import { UsageError } from "../../base/command/exitCodes";
import { InvalidAnswer } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import { flagOf, type QuestionKey } from "../../deploy/interview/questions";

export const isNone = (answer: string): boolean => /^none$/i.test(answer);

export function nonEmpty(answer: string): string {
  if (answer === "") throw new InvalidAnswer("expected a value, got nothing");
  return answer;
}

/** @param keys of questions that were skipped @param needed the option that would ask them */
export function refuseIdle(
  { setting }: Interview,
  keys: readonly QuestionKey[],
  needed: string,
): void {
  const idle = keys.find((key) => setting.options[key]);
  if (idle === undefined) return;
  throw new UsageError(
    `${flagOf(idle)}: has no effect without ${needed}`,
    "add that, or remove it",
  );
}
