import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { nameOf, namespaceOf } from "../../stack/cluster/objects";
import type { Note, ObjectStatus, Problem } from "./report";

export const sealedSecretsResource = "sealedsecrets.bitnami.com";

const runbook = "docs/runbooks/rotate-secrets.md#a-sealedsecret-does-not-open";

/** @param message of the controller, which has no reason in its condition */
export function sealedSecretAdvice(
  object: KubernetesObject,
  message: string,
): Pick<Problem, "kind" | "cause" | "impact" | "detail" | "next"> {
  const common = {
    kind: "secret",
    detail: message,
    impact: "its Secret is missing or outdated, and a restore does not bring it back",
  } as const;
  if (message.includes("no key could decrypt")) {
    const cause =
      "it does not open: it was sealed with a key that the cluster lacks, or for another name or namespace";
    return {
      ...common,
      cause,
      next: `seal it again with the current certificate, or add its key (${runbook})`,
    };
  }
  const describe = `kubectl -n ${namespaceOf(object)} describe ${sealedSecretsResource} ${nameOf(object)}`;
  return {
    ...common,
    cause: "the controller cannot write its Secret",
    next: `${describe} (${runbook})`,
  };
}

/** The screen omits the problems of tenants, but the keys are the owner's. */
export const tenantSealingNotes = (objects: readonly ObjectStatus[]): readonly Note[] =>
  objects
    .filter(({ source }) => source === "tenant")
    .flatMap(({ name, problems }) =>
      problems.map(({ cause, next }): Note => ({
        name: `${name} (tenant)`,
        kind: "secret",
        text: cause,
        next,
      })),
    );
