import { cel } from "./policy";
import type { Rule } from "./rule";
import { workloadResources } from "./workloads";

/** It reads pod templates too. Otherwise a Deployment would be admitted, and never get a pod. */
export const requiredLabels = (labels: readonly string[]): Rule => ({
  name: "required-labels",
  resources: workloadResources,
  findings: ({ template }) => [
    `${cel(labels)}
    .filter(key, ${template}.?metadata.?labels[?key].orValue('') == '').map(key, 'its pods lack the label ' + key)`,
  ],
  fix: "set each label in the metadata of the pod template.",
});
