import { type Json, objectsAt, textAt, valueAt } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { toStrings } from "../../base/values";
import { featureType } from "../../config/deployed/state/features";

export const isOfAdmission = (urn: string): boolean =>
  urn.includes(`:${featureType("admission")}$`);

const selectedNamespaces = (object: Json | undefined): readonly string[] =>
  ["matchConstraints", "matchResources"]
    .flatMap((field) => objectsAt(object, "spec", field, "namespaceSelector", "matchExpressions"))
    .flatMap(({ values }) => toStrings(values));

const skippedByGatekeeper = (release: Json | undefined): readonly string[] =>
  toStrings(
    valueAt(
      release,
      "values",
      "validatingWebhookExemptNamespacesLabels",
      "kubernetes.io/metadata.name",
    ),
  );

/**
 * The namespaces that admission skips, or in which it only warns. Undefined without admission.
 *
 * @param resources with `urn`, `type` and `inputs`, of a state or a plan
 */
export function specialNamespaces(resources: readonly Json[]): readonly string[] | undefined {
  const inputsOf = (isOfType: (type: string) => boolean): readonly (Json | undefined)[] =>
    resources
      .filter((resource) => isOfAdmission(textAt(resource, "urn")))
      .filter((resource) => isOfType(textAt(resource, "type")))
      .map((resource) => valueAt(resource, "inputs"));
  const policies = inputsOf((type) => type.includes(":ValidatingAdmissionPolicy"));
  // If no rule is mandatory, there is no policy.
  const exceptions =
    policies.length > 0
      ? policies.map(selectedNamespaces)
      : inputsOf((type) => type === resourceType.release).map(skippedByGatekeeper);
  return exceptions.length === 0 ? undefined : exceptions.flat();
}

/** Whether admission refuses objects in `default`, and so in the other reserved namespaces. Not for an unreadable state. */
export const enforcesInReserved = (resources: readonly Json[] = []): boolean =>
  specialNamespaces(resources)?.includes("default") === false;
