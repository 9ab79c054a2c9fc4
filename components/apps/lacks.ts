import type { AppInCode } from "../../config/model/apps/inCode";
import { textFix } from "../../config/problems/fix";
import { type JsonObject, objectAt } from "../../config/base/json";
import type { Problem } from "../../config/problems/problem";
import { appsInState, secretsInState } from "./deployedApps";

/**
 * Refuses an application in TypeScript that would get more in the stack file. One that already runs without it
 * gets a warning. So does each in a stack without a cluster, such as an offline preview or a rebuild.
 *
 * @param resources of the state
 */
export function lackProblems(
  { app: { name }, lacks }: AppInCode,
  resources: JsonObject,
): readonly Problem[] {
  const hasCluster = Object.keys(resources).some((urn) =>
    urn.includes("kubernetes:core/v1:Namespace::"),
  );
  // The repetition of a first run must pass too.
  const hasEnded = Object.entries(resources).some(
    ([urn, resource]) =>
      urn.includes("::pulumi:pulumi:Stack::") && "kubeconfig" in objectAt(resource, "outputs"),
  );
  const isNew = hasCluster && hasEnded && !appsInState(resources).some((app) => app.name === name);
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
      ...(!isNew && !isLost && { isWarning: true }),
    };
  });
}

export const lackText = ({ label, message, fix }: Problem): string =>
  `${label}: ${message}. Fix: ${fix}`;
