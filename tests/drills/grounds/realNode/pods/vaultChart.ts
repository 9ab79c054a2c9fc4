import { flavors, imageOf } from "../../../../../components/vault/flavors";
import { clientUser } from "../../../../../components/vault/initializationJob";
import { apiPort, vaultNamespace } from "../../../../../components/vault/names";
import { serverLabels } from "../../../../../components/vault/values";
import { type JsonObject, numberAt, objectAt, objectsAt, textAt } from "../../../../../base/json";
import { vaultCharts } from "../../../../../lab/kubernetes/models/vault";

const name = flavors.openbao.chart.release;
const labels = serverLabels(flavors.openbao);
const metadata = { name, namespace: vaultNamespace };
const rbac = "rbac.authorization.k8s.io";
const subjects = [{ kind: "ServiceAccount", ...metadata }];

const service = (suffix: string, spec: JsonObject): JsonObject => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { ...metadata, name: `${name}-${suffix}` },
  spec: { selector: labels, ports: [{ port: apiPort }], publishNotReadyAddresses: true, ...spec },
});

const field = (variable: string, fieldPath: string) => ({
  name: variable,
  valueFrom: { fieldRef: { fieldPath } },
});

const variables = (server: JsonObject): readonly JsonObject[] => [
  field("BAO_K8S_POD_NAME", "metadata.name"),
  field("BAO_K8S_NAMESPACE", "metadata.namespace"),
  field("BAO_RAFT_NODE_ID", "metadata.name"),
  { name: "BAO_API_ADDR", value: textAt(server, "ha", "apiAddr") },
  { name: "BAO_CLUSTER_ADDR", value: `https://$(BAO_K8S_POD_NAME).${name}-internal:8201` },
  ...Object.entries(objectAt(server, "extraEnvironmentVars")).map(([key, value]) => ({
    name: key,
    value,
  })),
  ...objectsAt(server, "extraSecretEnvironmentVars").map((one) => ({
    name: textAt(one, "envName"),
    valueFrom: { secretKeyRef: { name: textAt(one, "secretName"), key: textAt(one, "secretKey") } },
  })),
];

const statefulSet = (server: JsonObject): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata,
  spec: {
    replicas: numberAt(server, "ha", "replicas"),
    serviceName: `${name}-internal`,
    podManagementPolicy: "Parallel",
    updateStrategy: { type: textAt(server, "updateStrategyType") },
    selector: { matchLabels: labels },
    template: {
      metadata: {
        labels,
        annotations: {
          ...objectAt(server, "annotations"),
          ...vaultCharts.openbao.annotations(name, { server }),
        },
      },
      spec: {
        serviceAccountName: name,
        terminationGracePeriodSeconds: 10,
        securityContext: clientUser,
        containers: [
          {
            name,
            image: imageOf(flavors.openbao),
            command: ["bao", "server", "-config=/openbao/config/server.hcl"],
            readinessProbe: {
              exec: { command: ["/bin/sh", "-ec", "bao status -tls-skip-verify"] },
              failureThreshold: 2,
              periodSeconds: 5,
              // The chart has 3, for a node with one server.
              timeoutSeconds: 15,
            },
            env: variables(server),
            resources: objectAt(server, "resources"),
            volumeMounts: [
              { name: "config", mountPath: "/openbao/config" },
              { name: "data", mountPath: "/openbao/data" },
              ...objectsAt(server, "volumeMounts"),
            ],
          },
          ...objectsAt(server, "extraContainers"),
        ],
        volumes: [{ name: "config", configMap: { name } }, ...objectsAt(server, "volumes")],
      },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: "data" },
        spec: {
          accessModes: ["ReadWriteOnce"],
          storageClassName: textAt(server, "dataStorage", "storageClass"),
          resources: { requests: { storage: textAt(server, "dataStorage", "size") } },
        },
      },
    ],
  },
});

/** A model of what the chart of OpenBao creates for the values below `server`. */
export const vaultChartObjects = (server: JsonObject): readonly JsonObject[] => [
  { apiVersion: "v1", kind: "ServiceAccount", metadata },
  {
    apiVersion: `${rbac}/v1`,
    kind: "Role",
    metadata,
    rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "update", "patch"] }],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: "RoleBinding",
    metadata,
    roleRef: { apiGroup: rbac, kind: "Role", name },
    subjects,
  },
  ...(objectAt(server, "authDelegator")["enabled"] === true
    ? [
        {
          apiVersion: `${rbac}/v1`,
          kind: "ClusterRoleBinding",
          metadata: { name },
          roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "system:auth-delegator" },
          subjects,
        },
      ]
    : []),
  {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: { "server.hcl": textAt(server, "ha", "raft", "config") },
  },
  service("internal", { clusterIP: "None" }),
  // Vault sets this label on its own pod.
  service("active", { selector: { ...labels, "openbao-active": "true" } }),
  {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: {
      selector: { matchLabels: labels },
      maxUnavailable: numberAt(server, "ha", "disruptionBudget", "maxUnavailable"),
    },
  },
  statefulSet(server),
];
