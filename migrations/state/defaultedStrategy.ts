import { type JsonObject, objectAt } from "../../base/json";
import type { Deployment } from "../../base/kubernetes/kinds/builtIn";

/**
 * Whether the Deployment of an application has `rollingUpdate` only as a default of Kubernetes, which no apply removes.
 * The releases that set no field manager did not set that field either.
 *
 * @param resources type and outputs of each resource of a state, by URN
 */
export const hasDefaultedStrategy = (resources: JsonObject, app: string): boolean =>
  Object.entries(resources)
    .filter(([urn]) => urn.includes("hybrid:app:App$kubernetes:apps/v1:Deployment::"))
    .map(([, resource]): Deployment => objectAt(resource, "outputs"))
    .some(
      ({ metadata, spec }) =>
        metadata?.name === app &&
        spec?.strategy?.type === "RollingUpdate" &&
        !metadata.annotations?.["pulumi.com/patchFieldManager"],
    );
