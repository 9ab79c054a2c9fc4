import type { types } from "@pulumi/kubernetes";
import type { Part, ValidFields } from "./fields";

interface Kinds {
  ConfigMap: types.input.core.v1.ConfigMap;
  LimitRange: types.input.core.v1.LimitRange;
  PersistentVolume: types.input.core.v1.PersistentVolume;
  PersistentVolumeClaim: types.input.core.v1.PersistentVolumeClaim;
  Pod: types.input.core.v1.Pod;
  ResourceQuota: types.input.core.v1.ResourceQuota;
  Service: types.input.core.v1.Service;
  ServiceAccount: types.input.core.v1.ServiceAccount;
  DaemonSet: types.input.apps.v1.DaemonSet;
  Deployment: types.input.apps.v1.Deployment;
  StatefulSet: types.input.apps.v1.StatefulSet;
  CronJob: types.input.batch.v1.CronJob;
  Job: types.input.batch.v1.Job;
  NetworkPolicy: types.input.networking.v1.NetworkPolicy;
  PriorityClass: types.input.scheduling.v1.PriorityClass;
  PodDisruptionBudget: types.input.policy.v1.PodDisruptionBudget;
  ClusterRole: types.input.rbac.v1.ClusterRole;
  ClusterRoleBinding: types.input.rbac.v1.ClusterRoleBinding;
  Role: types.input.rbac.v1.Role;
  RoleBinding: types.input.rbac.v1.RoleBinding;
  MutatingAdmissionPolicy: types.input.admissionregistration.v1.MutatingAdmissionPolicy;
  MutatingAdmissionPolicyBinding: types.input.admissionregistration.v1.MutatingAdmissionPolicyBinding;
  ValidatingAdmissionPolicy: types.input.admissionregistration.v1.ValidatingAdmissionPolicy;
  ValidatingAdmissionPolicyBinding: types.input.admissionregistration.v1.ValidatingAdmissionPolicyBinding;
}

/** An object of a built-in kind. A misspelt field does not compile, unless its part is declared as `object`. */
export const kubernetesObject = <
  const Value extends PlannedObject & { readonly kind: keyof Kinds },
>(
  object: Value & NoInfer<ValidFields<Value, Kinds[Value["kind"]]>>,
): PlannedObject => object;

/** A Deployment that selects its pods by their labels. */
export const deploymentObject = <const Pod extends object>(
  metadata: PlannedObject["metadata"],
  labels: Readonly<Record<string, string>>,
  pod: Pod & NoInfer<ValidFields<Pod, types.input.core.v1.PodSpec>>,
  more: Part<Pick<types.input.apps.v1.DeploymentSpec, "replicas" | "strategy">> = {},
): PlannedObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata,
  spec: {
    ...more,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
  },
});

/** An admission policy, and its binding of the same name. */
export function boundPolicy<
  Kind extends "ValidatingAdmissionPolicy" | "MutatingAdmissionPolicy",
  const Spec extends object,
>(
  kind: Kind,
  metadata: PlannedObject["metadata"],
  binding: Part<Kinds[`${Kind}Binding`]["spec"]>,
  spec: Spec & NoInfer<ValidFields<{ spec: Spec }, Kinds[Kind]>>,
): readonly PlannedObject[] {
  const apiVersion = "admissionregistration.k8s.io/v1";
  return [
    { apiVersion, kind, metadata, spec },
    {
      apiVersion,
      kind: `${kind}Binding`,
      metadata,
      spec: { policyName: metadata.name, ...binding },
    },
  ];
}

export type PodSpec = Part<types.input.core.v1.PodSpec>;
export type ContainerSpec = Part<types.input.core.v1.Container>;
export type LabelSelector = Part<types.input.meta.v1.LabelSelector>;
export type ServiceSpec = Part<types.input.core.v1.ServiceSpec>;
export type RoleRule = Part<types.input.rbac.v1.PolicyRule>;

/**
 * A Kubernetes object of a feature. It contains no secret. Pulumi waits for it unless it has the annotation
 * `pulumi.com/skipAwait`, and for a custom resource only with `pulumi.com/waitFor`.
 */
export interface PlannedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}
