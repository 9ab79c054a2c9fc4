import { databaseLabel } from "../../model/claimBackups";
import { reportsConfigMap } from "../../model/reports";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { ciliumPolicy, clusterwidePolicy } from "../../../../base/kubernetes/ciliumPolicy";
import {
  boundPolicy,
  kubernetesObject,
  type PlannedObject,
  type RoleRule,
} from "../../../../base/kubernetes/object";
import { boundRole } from "../../../../base/kubernetes/roles";
import { dns, tcp } from "../../../../config/names/networkRules";
import { tenantLabel } from "../../../../config/names/tenantLabel";
import { clientRule } from "../client";
import { admittedConfigMap, backupLabel } from "../names";
import {
  claimClientLabel,
  claimClientName,
  databaseSecretSuffix,
  readsAll,
  setsOwner,
} from "./pods";

/* What the job that backs up claims may do, and where it and its pods may connect. */

export const accountName = "claims";
export const jobLabels = { "app.kubernetes.io/name": "claim-backups" } as const;

const clusterName = claimClientName;

const rule = (resource: string, verbs: readonly string[], names?: readonly string[]): RoleRule => ({
  apiGroups: [""],
  resources: [resource],
  verbs,
  ...(names && { resourceNames: names }),
});

const labels = { ...backupLabel, ...claimClientLabel };
const isOwn = (object: string): string =>
  Object.keys(labels)
    .map((key) => `${object}.metadata.?labels[?'${key}'].hasValue()`)
    .join(" && ");

/** By what it forbids, CEL that holds for the pods of `pods.ts`. */
const podLimits = {
  "another name or label": `object.metadata.?generateName.orValue('') == '${claimClientName}-' && ${isOwn("object")}`,
  "a token": "!variables.pod.?automountServiceAccountToken.orValue(true)",
  "access to its node": `!variables.pod.?hostNetwork.orValue(false) && !variables.pod.?hostPID.orValue(false)
    && !variables.pod.?hostIPC.orValue(false)`,
  privileges: `variables.containers.all(c, !c.?securityContext.?privileged.orValue(false)
    && c.?securityContext.?capabilities.?add.orValue([]).all(one, one in ['${readsAll}', '${setsOwner}']))`,
  "other volumes than claims":
    "variables.pod.?volumes.orValue([]).all(v, has(v.emptyDir) || has(v.persistentVolumeClaim))",
  "write access to a claim": `variables.containers.all(c, !has(c.volumeDevices) && c.?volumeMounts.orValue([]).all(m,
    m.?readOnly.orValue(false) || variables.pod.volumes.exists(v, v.name == m.name && has(v.emptyDir))))`,
  "other Secrets": `variables.containers.all(c, !has(c.envFrom) && c.?env.orValue([]).all(e,
    e.?valueFrom.?secretKeyRef.?name.optMap(name, name == '${claimClientName}' || name.endsWith('${databaseSecretSuffix}')).orValue(true)))`,
};

const validation = (expression: string, message: string) => ({
  expression: expression.replaceAll(/\s+/g, " "),
  message: `the job that backs up claims ${message}`,
  reason: "Forbidden",
});

/** The right to create pods in all namespaces would give it the rights of every ServiceAccount. */
function guard(): readonly PlannedObject[] {
  // Kubernetes exempts admission policies from admission. Flux neither applies nor prunes an object with this.
  const annotations = { "kustomize.toolkit.fluxcd.io/reconcile": "disabled" };
  const metadata = { name: clusterName, annotations };
  const resourceRules = [
    {
      apiGroups: [""],
      apiVersions: ["v1"],
      resources: ["pods", "secrets"],
      operations: ["CREATE", "UPDATE", "DELETE"],
    },
  ];
  const user = `system:serviceaccount:${backupNamespace}:${accountName}`;
  const variables = {
    createsPod: "request.kind.kind == 'Pod' && object != null",
    pod: "dyn(object).spec",
    containers: "variables.pod.containers + variables.pod.?initContainers.orValue([])",
  };
  const spec = {
    failurePolicy: "Fail",
    matchConstraints: { resourceRules },
    matchConditions: [{ name: "job", expression: `request.userInfo.username == '${user}'` }],
    variables: Object.entries(variables).map(([name, expression]) => ({ name, expression })),
    validations: [
      ...Object.entries(podLimits).map(([what, holds]) =>
        validation(`!variables.createsPod || (${holds})`, `cannot create a pod with ${what}`),
      ),
      validation(`object != null || (${isOwn("oldObject")})`, "deletes only its own pods"),
      // Kubernetes would fill a Secret of another type with the token of a ServiceAccount.
      validation(
        "request.kind.kind != 'Secret' || dyn(object).?type.orValue('') == 'Opaque'",
        "writes only Secrets of the type Opaque",
      ),
    ],
  };
  return boundPolicy("ValidatingAdmissionPolicy", metadata, { validationActions: ["Deny"] }, spec);
}

const inNamespace = { name: accountName, namespace: backupNamespace };

const databases = {
  toEndpoints: [
    {
      matchExpressions: [
        { key: "k8s:io.kubernetes.pod.namespace", operator: "Exists" },
        { key: databaseLabel, operator: "Exists" },
      ],
    },
  ],
  toPorts: [tcp(5432)],
};

/** A tenant can open a shell in the pods of its namespace. Its own policy admits them to its databases. */
const outsideTenants = {
  key: `k8s:io.cilium.k8s.namespace.labels.${tenantLabel}`,
  operator: "DoesNotExist",
};

/** In the order of their creation: the job has no right without its guard. */
export const accessObjects = (): readonly PlannedObject[] => [
  ...guard(),
  kubernetesObject({ apiVersion: "v1", kind: "ServiceAccount", metadata: inNamespace }),
  ...boundRole({ name: clusterName }, inNamespace, [
    rule("namespaces", ["list"]),
    rule("persistentvolumeclaims", ["list"]),
    rule("pods", ["get", "list", "create", "delete"]),
    rule("secrets", ["create", "patch"], [claimClientName]),
  ]),
  ...boundRole(inNamespace, inNamespace, [
    rule("configmaps", ["get", "patch"], [admittedConfigMap, reportsConfigMap]),
  ]),
  ciliumPolicy({
    metadata: inNamespace,
    spec: {
      endpointSelector: { matchLabels: jobLabels },
      egress: [{ toEntities: ["kube-apiserver"], toPorts: [tcp(6443)] }],
    },
  }),
  clusterwidePolicy({
    metadata: { name: clusterName },
    spec: {
      endpointSelector: { matchLabels: claimClientLabel },
      egress: [dns, clientRule()],
    },
  }),
  clusterwidePolicy({
    metadata: { name: `${clusterName}-databases` },
    spec: {
      endpointSelector: { matchLabels: claimClientLabel, matchExpressions: [outsideTenants] },
      egress: [databases],
    },
  }),
];
