import { type Json, type JsonObject, objectAt, textAt } from "../../../base/json";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import { definitions } from "../../../lab/kubernetes/definitions/schema";
import type { FeatureLab, ReleaseContext } from "../../../lab/kubernetes/models/model";
import { flux } from "./chart";

const text = { type: "string" };
const flag = { type: "boolean" };
const duration = { ...text, pattern: String.raw`^(\d+(ms|s|m|h))+$` };
const oneOf = (...values: string[]): Json => ({ ...text, enum: values });
const listOf = (items: Json): Json => ({ type: "array", items });
const fields = (required: JsonObject, optional: JsonObject = {}): JsonObject => ({
  type: "object",
  required: Object.keys(required),
  properties: { ...required, ...optional },
});

/** The fields that the plan and the example repository use. The API server rejects all others. */
const specs = {
  "source.toolkit.fluxcd.io/v1 GitRepository": fields(
    { url: { ...text, pattern: "^(https|ssh)://" }, interval: duration },
    { ref: fields({ branch: text }), secretRef: fields({ name: text }), ignore: text },
  ),
  "kustomize.toolkit.fluxcd.io/v1 Kustomization": fields(
    {
      sourceRef: fields({ kind: oneOf("GitRepository"), name: text }, { namespace: text }),
      interval: duration,
      prune: flag,
    },
    {
      path: text,
      retryInterval: duration,
      wait: flag,
      deletionPolicy: oneOf("MirrorPrune", "Delete", "Orphan"),
      serviceAccountName: text,
      targetNamespace: text,
      dependsOn: listOf(fields({ name: text })),
      postBuild: fields({
        substituteFrom: listOf(
          fields({
            kind: oneOf("ConfigMap", "Secret"),
            name: { ...text, minLength: 1, maxLength: 253 },
          }),
        ),
      }),
    },
  ),
};

const strictDefinitions = (annotations: JsonObject): readonly ApiObject[] =>
  Object.entries(specs).flatMap(([type, spec]) => {
    const [apiVersion = "", kind = ""] = type.split(" ");
    const status = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
    return definitions(apiVersion, "Namespaced", kind).map((definition) => {
      const schema = { openAPIV3Schema: fields({ spec }, { status }) };
      const version = { name: "v1", served: true, storage: true, subresources: { status: {} } };
      return {
        ...definition,
        metadata: { ...definition.metadata, annotations },
        spec: { ...objectAt(definition, "spec"), versions: [{ ...version, schema }] },
      };
    });
  });

const rbacGroup = "rbac.authorization.k8s.io";
const read = ["get", "list", "watch"];
const write = [...read, "create", "update", "patch", "delete"];

/** The accounts of the controllers, their rights on Flux's own objects, and the binding to the program's role. */
export function access({
  namespace,
  values,
}: Pick<ReleaseContext, "namespace" | "values">): readonly ApiObject[] {
  const parts = ["kustomize", "helm", "source", "notification"];
  const accounts = parts.map((part) => `${part}-controller`);
  const binding = (name: string, role: string, names: readonly string[]): ApiObject => ({
    apiVersion: `${rbacGroup}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name },
    roleRef: { apiGroup: rbacGroup, kind: "ClusterRole", name: role },
    subjects: names.map((accountName) => ({
      kind: "ServiceAccount",
      name: accountName,
      namespace,
    })),
  });
  const rule = (apiGroups: string[], resources: string[], verbs: string[]): Json => ({
    apiGroups,
    resources,
    verbs,
  });
  const role = textAt(values, "rbac", "roleRef", "name") || "cluster-admin";
  const groups = parts.map((part) => `${part}.toolkit.fluxcd.io`);
  return [
    ...accounts.map((name) => ({
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: { name, namespace },
    })),
    {
      apiVersion: `${rbacGroup}/v1`,
      kind: "ClusterRole",
      metadata: { name: "crd-controller" },
      rules: [
        rule(groups, ["*"], ["*"]),
        rule([""], ["namespaces", "secrets", "serviceaccounts"], read),
        rule([""], ["events"], ["create", "patch"]),
        rule([""], ["configmaps"], write),
        rule(["coordination.k8s.io"], ["leases"], write),
      ],
    },
    binding("crd-controller", "crd-controller", accounts),
    binding("cluster-reconciler", role, accounts.slice(0, 2)),
  ];
}

/** No controller runs in the lab, so nothing reads the repository. */
const models: FeatureLab = {
  [flux.name]: {
    objects: (release) => [
      ...strictDefinitions(objectAt(release.values, "crds", "annotations")),
      ...access(release),
    ],
  },
};

export default models;
