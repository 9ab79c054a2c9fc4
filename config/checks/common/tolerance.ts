import type { ReadState } from "../../base/pulumi/cli";
import { isRepair } from "../../base/pulumi/repairRun";
import { type JsonObject, textAt } from "../../base/json";
import type { Problem, ResourcePattern } from "../../problems/problem";

/* A check that is newer than a stack file stops only the deployment that would create its fault. */

/** Whether a problem with this `deployedAs` is only a warning. */
export type Tolerance = (deployedAs: readonly ResourcePattern[]) => boolean;

/** For a command that deploys no edit of the stack file. */
export const tolerateAll: Tolerance = () => true;

/** `deployedAs` of a fault at which every deployment has failed. It matches no resource. */
export const undeployable: readonly ResourcePattern[] = [["", /^$/]];

/** For a value of `deployedAs` that is a part of a longer string, with or without its last slash. */
export const containing = (text: string): RegExp =>
  RegExp(text.replace(/\/$/, "").replaceAll(/\W/g, "\\$&"), "i");

function matches(resource: JsonObject, [urnPart, ...values]: ResourcePattern): boolean {
  if (!textAt(resource, "urn").includes(urnPart)) return false;
  const inputs = JSON.stringify(resource["inputs"] ?? {});
  return values.every((value) =>
    typeof value === "string" ? inputs.includes(JSON.stringify(value)) : value.test(inputs),
  );
}

/** Tolerates the faults that a state has. An unreadable state may have each. */
export const tolerateDeployed =
  (readState: ReadState): Tolerance =>
  (patterns) =>
    patterns.every(
      (pattern) => readState()?.some((resource) => matches(resource, pattern)) ?? true,
    );

/** Environment variable of an offline preview whose empty state stands for that of a real stack. */
export const unknownStateVariable = "HYBRID_UNKNOWN_STATE";

export { isRepair };

/** For the program. During a repair, the state lacks resources that were deployed. */
export const toleranceOfRun = (readState: ReadState): Tolerance =>
  isRepair() || process.env[unknownStateVariable] === "true"
    ? tolerateAll
    : tolerateDeployed(readState);

/** Turns the tolerated problems into warnings. Default: none, as for a new stack. */
export const withTolerance = (
  problems: readonly Problem[],
  tolerates?: Tolerance,
): readonly Problem[] =>
  problems.map((problem) =>
    !problem.isWarning && problem.deployedAs && tolerates?.(problem.deployedAs)
      ? { ...problem, isWarning: true }
      : problem,
  );
