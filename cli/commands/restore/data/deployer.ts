import { type Json, objectAt, textAt, valueAt } from "../../../../base/json";
import type { KubernetesObject } from "../../../../base/kubernetes/kinds/live";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import type { ProgramObject } from "../../../backups/loss/store";
import type { Plan, PlannedResource } from "../../../deploy/guard/plan";
import type { UpContext } from "../../../deploy/up/context";
import { annotationOf, nameOf, namespaceOf } from "../../../stack/cluster/objects";
import { engineFailure, policyPack, runEngine } from "../../../stack/state/runEngine";

/** Runs the program. */
export interface Deployer {
  /** The Kubernetes resources that it creates or changes. */
  readonly objects: readonly ProgramObject[];
  /** The namespaces of all its applications. */
  readonly apps: readonly string[];
  /** Deploys all but some objects, and what depends on them. */
  readonly deploy: (title: string, deferred: readonly ProgramObject[]) => Promise<void>;
}

export function programObject(urn: string, type: string, inputs: Json): ProgramObject {
  const object: KubernetesObject = objectAt(inputs);
  // A Helm release has no metadata.
  const ofRelease = textAt(inputs, "namespace");
  const kind = type.replace(/.*:/, "");
  const namespace = namespaceOf(object) || ofRelease || "default";
  const isFixedNamespace =
    kind === "Namespace" && annotationOf(object, "pulumi.com/autonamed") === "";
  return {
    urn,
    kind,
    namespace,
    name: nameOf(object),
    isAwaited: annotationOf(object, "pulumi.com/skipAwait") !== "true",
    ...(isFixedNamespace && { createdNamespace: nameOf(object) }),
    ...(valueAt(inputs, "createNamespace") === true && { createdNamespace: namespace }),
  };
}

const inputsOf = ({ after }: PlannedResource): Json => (after?.inputs ?? {}) as Json;

/** The Kubernetes resources that a plan creates or changes. */
export const changedObjects = ({ resources }: Plan): readonly ProgramObject[] =>
  resources
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .filter(({ action }) => !["same", "delete"].includes(action))
    .map((resource) => programObject(resource.urn, resource.type, inputsOf(resource)));

/**
 * @param plan of the whole program. The policy pack has accepted it, and cannot judge a part of it
 * @param blocked the URNs that every deployment leaves out
 */
export function engineDeployer(
  context: UpContext,
  plan: Plan,
  blocked: readonly string[] = [],
): Deployer {
  const { progress, interruption } = context;
  return {
    objects: changedObjects(plan),
    apps: plan.resources
      .filter(({ type }) => type === resourceType.app)
      .map((app) => textAt(inputsOf(app), "app")),
    deploy: async (title, deferred) => {
      const excluded = [...new Set([...blocked, ...deferred.map(({ urn }) => urn)])];
      const scope =
        excluded.length === 0
          ? policyPack(context)
          : ["--exclude-dependents", ...excluded.flatMap((urn) => ["--exclude", urn])];
      const args = ["up", "--yes", "--skip-preview", "--continue-on-error", ...scope];
      interruption.throwIfAborted();
      const result = await progress.phase(title, () => runEngine(context, args));
      interruption.throwIfAborted();
      if (result.code !== 0) throw new Error(engineFailure("up", result, context));
    },
  };
}
