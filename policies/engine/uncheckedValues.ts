import { RunNotes } from "./runNotes";
import { missingIn, type MissingValue } from "./unknown";

/** An unknown value and the rule that needs it. */
export interface UncheckedValue extends MissingValue {
  readonly rule: string;
  /** Whether the rule compares resources. Then it runs only at the end of an update. */
  readonly isOfStack: boolean;
}

/** Unchecked values of this run. */
export const uncheckedValues = new RunNotes<UncheckedValue>();

/** What the pack has taken unknown values for in this run. */
export const assumedValues = new RunNotes<string>();

/** Runs a rule, and collects the values that it could not check. */
export function notingUnchecked(
  of: Pick<UncheckedValue, "rule" | "isOfStack" | "resource">,
  check: () => void,
): void {
  try {
    check();
  } catch (error) {
    for (const missing of missingIn(error) ?? []) uncheckedValues.note({ ...of, ...missing });
    throw error;
  }
}
