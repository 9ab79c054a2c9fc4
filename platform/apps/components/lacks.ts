import type { AppInCode } from "../model/inCode";
import { textFix } from "../../../config/problems/fix";
import type { JsonObject } from "../../../base/json";
import type { Problem } from "../../../config/problems/problem";
import { secretsInState } from "./deployedApps";

/**
 * Refuses an application in TypeScript that would get more in the stack file. That is a finding, unless it would
 * lose a Secret that it has.
 *
 * @param resources of the state
 */
export function lackProblems(
  { app: { name }, lacks }: AppInCode,
  resources: JsonObject,
): readonly Problem[] {
  return lacks.map(({ key, feature, secrets }): Problem => {
    const reason = `hybrid:${feature} serves only the entries of hybrid:apps`;
    if (key === undefined) {
      const message = `'${name}' gets no Secret ${secrets.join(", ")} in TypeScript; ${reason}`;
      return {
        path: "apps",
        label: `App("${name}")`,
        message,
        ...textFix("move the application to hybrid:apps"),
        isWarning: true,
      };
    }
    const isLost = secretsInState(resources, name).some((secret) => secrets.includes(secret));
    const effect = isLost ? "would lose its" : "gets no";
    return {
      path: "apps",
      label: `App("${name}").${key}`,
      message: `'${name}' ${effect} ${key} in TypeScript; ${reason}`,
      ...textFix(
        `move the application to hybrid:apps, or set '${key}: false' in your TypeScript code`,
      ),
      // The fix changes nothing that runs, so it needs no exemption.
      ...(!isLost && { finding: { name: "apps-in-code-lack-nothing" } }),
    };
  });
}

export const lackText = ({ label, message, fix }: Problem): string =>
  `${label}: ${message}. Fix: ${fix}`;
