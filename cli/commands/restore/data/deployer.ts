import { type Json, textAt } from "../../../../config/base/json";
import { resourceType } from "../../../../config/base/pulumi/resourceTypes";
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
  return {
    urn,
    kind: type.replace(/.*:/, ""),
    namespace: namespaceOf(inputs) || textAt(inputs, "namespace") || "default",
    name: nameOf(inputs),
    isAwaited: annotationOf(inputs, "pulumi.com/skipAwait") !== "true",
  };
}

const inputsOf = ({ after }: PlannedResource): Json => (after?.inputs ?? {}) as Json;

/** @param plan of the whole program. The policy pack has accepted it, and cannot judge a part of it */
export function engineDeployer(context: UpContext, { resources }: Plan): Deployer {
  const { progress, interruption } = context;
  return {
    objects: resources
      .filter(
        ({ type, action }) =>
          type.startsWith("kubernetes:") && !["same", "delete"].includes(action),
      )
      .map((one) => programObject(one.urn, one.type, inputsOf(one))),
    apps: resources
      .filter(({ type }) => type === resourceType.app)
      .map((one) => textAt(inputsOf(one), "app")),
    deploy: async (title, deferred) => {
      const scope =
        deferred.length === 0
          ? policyPack
          : ["--exclude-dependents", ...deferred.flatMap(({ urn }) => ["--exclude", urn])];
      const args = ["up", "--yes", "--skip-preview", "--continue-on-error", ...scope];
      interruption.throwIfAborted();
      const result = await progress.phase(title, () => runEngine(context, args));
      interruption.throwIfAborted();
      if (result.code !== 0) throw new Error(engineFailure("up", result, context));
    },
  };
}
