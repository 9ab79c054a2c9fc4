import { mergeJson, numberAt, objectsAt } from "../../../base/json";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab } from "../../../lab/kubernetes/models/model";
import { gatekeeper } from "./chart";

const group = "expansion.gatekeeper.sh";
const plural = "expansiontemplate";

/** The chart's definition has a singular for its plural, and stores `v1alpha1`. */
function asInChart(definition: ApiObject): ApiObject {
  const versions = objectsAt(definition, "spec", "versions").flatMap((version) => [
    { ...version, name: "v1alpha1" },
    { ...version, storage: false },
  ]);
  return mergeJson(definition, {
    metadata: { name: `${plural}.${group}` },
    spec: { names: { plural }, versions },
  }) as ApiObject;
}

/** No webhook runs in the lab, so nothing enforces a constraint. */
const models: FeatureLab = {
  [gatekeeper.name]: {
    objects: ({ namespace, values }) => [
      {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: "gatekeeper-controller-manager", namespace },
        spec: {
          minAvailable: numberAt(values, "pdb", "controllerManager", "minAvailable"),
          selector: { matchLabels: { "gatekeeper.sh/operation": "webhook" } },
        },
      },
    ],
    definitions: definitions(`${group}/v1beta1`, "Cluster", "ExpansionTemplate").map(asInChart),
  },
};

export default models;
