import { cel } from "../../../base/kubernetes/admissionPolicy";
import { inTenantNamespace, type Rule } from "./rule";
import { workloadResources } from "./workloads";

/**
 * It reads pod templates too. Otherwise a Deployment would be admitted, and never get a pod.
 *
 * @param hasTenants their new pods get each missing label
 */
export const requiredLabels = (labels: readonly string[], hasTenants: boolean): Rule => ({
  name: "required-labels",
  resources: workloadResources,
  findings: ({ template }) => [
    `${cel(labels)}
    ${hasTenants ? `.filter(key, request.kind.kind == 'Pod' || !${inTenantNamespace} || ${template}.?metadata.?labels[?key].hasValue())` : ""}
    .filter(key, ${template}.?metadata.?labels[?key].orValue('') == '').map(key, 'its pods lack the label ' + key)`,
  ],
  fix: "set each label in the metadata of the pod template.",
});
