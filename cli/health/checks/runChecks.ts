import { messageOf } from "../../../base/messageOf";
import { exitCodes } from "../../base/command/exitCodes";
import { UnavailableError } from "../../base/unavailableError";
import { type Check, type CheckContext, type Finding, unknown } from "./check";

/** A finding with the name of its check. */
export interface CheckResult extends Finding {
  readonly check: string;
}

async function runCheck(check: Check, context: CheckContext): Promise<readonly Finding[]> {
  try {
    return await check.run(context);
  } catch (error) {
    if (error instanceof UnavailableError) return [unknown(check.name, error.problem, error.fix)];
    return [unknown(check.name, messageOf(error), "report this error: it is a bug of the check")];
  }
}

/** Runs checks in parallel. The results have the order of the checks. */
export async function runChecks(
  context: CheckContext,
  checks: readonly Check[],
): Promise<readonly CheckResult[]> {
  const findings = await Promise.all(checks.map((check) => runCheck(check, context)));
  return checks.flatMap((check, index) =>
    (findings[index] ?? []).map((finding) => ({ check: check.name, ...finding })),
  );
}

/** 0: no problem. 1: at least one problem. 2: no problem, but at least one unknown result. */
export function exitCode(results: readonly CheckResult[]): 0 | 1 | 2 {
  if (results.some(({ outcome }) => outcome === "problem")) return 1;
  return results.some(({ outcome }) => outcome === "unknown") ? 2 : 0;
}

export const exitCodeOfResults = (results: readonly CheckResult[]): number =>
  ([exitCodes.success, exitCodes.failure, exitCodes.incomplete] as const)[exitCode(results)];
