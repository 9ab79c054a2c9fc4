import { servingNamespace } from "../../apps/model/scaleToZero";
import type { Resources } from "../../../base/kubernetes/admissionPolicy";

/** Pods, and every kind with a pod template. A policy may name a kind that is not installed. */
export const workloadResources: readonly Resources[] = [
  { group: "", resources: ["pods", "replicationcontrollers"] },
  { group: "apps", resources: ["deployments", "statefulsets", "daemonsets", "replicasets"] },
  { group: "batch", resources: ["jobs", "cronjobs"] },
  { group: "serving.knative.dev", resources: ["services", "configurations"] },
];

/** CEL for the pod, or the pod template, of `object` or `oldObject`. */
export const podTemplateOf = (object: string): string =>
  `(request.kind.kind == 'Pod' ? dyn(${object}) : request.kind.kind == 'CronJob'
    ? dyn(${object}).spec.jobTemplate.spec.template : dyn(dyn(${object}).?spec.?template.orValue({})))`;

/** CEL for all containers of a pod spec. */
export const containersOf = (pod: string): string =>
  `(${pod}.?initContainers.orValue([]) + ${pod}.?containers.orValue([]) + ${pod}.?ephemeralContainers.orValue([]))`;

/** Variables for a policy on `workloadResources`: `template`, its spec `pod`, and `containers`. */
export const workloadVariables: Readonly<Record<string, string>> = {
  template: podTemplateOf("object"),
  pod: "dyn(variables.template.?spec.orValue({}))",
  containers: containersOf("variables.pod"),
};

/**
 * A condition for a policy on `workloadResources`: the request creates a workload, or changes the spec of its
 * pods. Scaling, a restart, and a change of labels or finalizers do not.
 */
export const changesPods = `oldObject == null
  || ${podTemplateOf("object")}.?spec.orValue({}) != ${podTemplateOf("oldObject")}.?spec.orValue({})`;

/**
 * A condition: the request is not from Kubernetes itself, which creates the pods of an admitted workload. With it,
 * a workload that is older than the policy still gets its pods.
 */
export const isNotFromKubernetes = `!(request.userInfo.username in ['system:kube-controller-manager', 'system:kube-scheduler', 'system:apiserver'])
  && !request.userInfo.?groups.orValue([]).exists(g, g in ['system:serviceaccounts:kube-system', 'system:nodes'])`;

/**
 * Conditions for a cluster with Knative. In a dry run of its Service, as by Pulumi and Flux, its webhook tries a pod
 * without the labels and exemptions of that Service.
 *
 * @param platform the namespaces of the core and of the enabled features
 */
export const knativeConditions = (platform: readonly string[]): Readonly<Record<string, string>> =>
  platform.includes(servingNamespace)
    ? {
        "not-knative-trial": `!(request.?dryRun.orValue(false) && request.kind.kind == 'Pod'
          && request.userInfo.username == 'system:serviceaccount:${servingNamespace}:controller')`,
      }
    : {};
