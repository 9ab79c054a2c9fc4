import { boundPolicy, type PlannedObject } from "../../../../base/kubernetes/object";
import { podsOf, tcp } from "../../../../config/names/networkRules";
import { cloudNativePg, images } from "../../postgres/chart";
import { cnpgApi } from "../../postgres/databases";
import { reserveAnnotation } from "../../postgres/reserve";
import { tenantNamespaces } from "../../tenants/requests";
import { composed, composedSecret, condition, type Kind, name, withSecret } from "./kind";

const [cnpgGroup = "", cnpgVersion = ""] = cnpgApi.split("/");
const most = 3;
/**
 * The operator tries to create its Lease in each reconciliation. A quota counts every attempt until its next
 * recount, which can take five minutes. At the limit, the operator stops reconciling.
 */
const leaseAttempts = 100;
const memory = "{{ int $spec.memoryMiB }}Mi";

/** The admission policies of tenants add the site and the storage class. */
const cluster: PlannedObject = {
  apiVersion: cnpgApi,
  kind: "Cluster",
  metadata: { name: `db-${name}`, annotations: reserveAnnotation(images.postgres) },
  spec: {
    instances: 1,
    imageName: images.postgres,
    // Neither a budget nor a long shutdown delays a drain.
    enablePDB: false,
    smartShutdownTimeout: 5,
    stopDelay: 120,
    resources: { requests: { cpu: "50m", memory }, limits: { memory } },
    storage: { size: "{{ int $spec.sizeGiB }}Gi" },
    postgresql: {
      parameters: {
        shared_buffers: "{{ div (int $spec.memoryMiB) 4 }}MB",
        // The default of 1 GB each would fill a small volume.
        max_wal_size: "256MB",
        wal_keep_size: "0",
      },
    },
  },
};

const credentials = {
  PGHOST: "$source.host",
  PGPORT: "$source.port",
  PGDATABASE: "$source.dbname",
  PGUSER: "$source.username",
  PGPASSWORD: "$source.password",
  DATABASE_URL: "$source.uri",
};

/** One instance of CloudNativePG in the tenant's namespace, within its quota. */
export const database: Kind = {
  kind: "Database",
  most,
  spec: {
    properties: {
      sizeGiB: {
        type: "integer",
        description: "Size of the volume.",
        default: 2,
        minimum: 1,
        maximum: 10_240,
        "x-kubernetes-validations": [
          { rule: "self >= oldSelf", message: "a volume cannot shrink. Fix: keep its size" },
        ],
      },
      memoryMiB: {
        type: "integer",
        description: "Memory of PostgreSQL.",
        default: 256,
        minimum: 256,
        maximum: 262_144,
      },
    },
  },
  template: [
    "{{- $isReady := false }}",
    ...withSecret(
      { namespace: "{{ $namespace }}", matchName: `db-${name}-app` },
      `{{- $isReady = eq ${condition("cluster", "Ready")} \`True\` }}`,
      composedSecret("database", credentials),
    ),
    composed("cluster", cluster, "{{ ternary `True` `False` $isReady }}"),
  ],
  composes: [{ apiGroups: [cnpgGroup], resources: ["clusters"] }],
  tenants: {
    quota: {
      [`count/clusters.${cnpgGroup}`]: String(most),
      "count/leases.coordination.k8s.io": String(most * leaseAttempts),
    },
    ingress: [{ fromEndpoints: [podsOf(cloudNativePg.namespace, {})], toPorts: [tcp(8000)] }],
    // An instance reads its `Cluster`.
    egress: [{ toEntities: ["kube-apiserver"], toPorts: [tcp(6443)] }],
  },
};

const keeperName = "hybrid-self-service-keep-databases";

/** Removes the owner that Crossplane sets, so a `Cluster` outlives its `Database`. One of the same name gets it again. */
export const keepDatabases: readonly PlannedObject[] = boundPolicy(
  "MutatingAdmissionPolicy",
  { name: keeperName },
  {},
  {
    failurePolicy: "Fail",
    reinvocationPolicy: "Never",
    matchConstraints: {
      namespaceSelector: tenantNamespaces,
      resourceRules: [
        {
          apiGroups: [cnpgGroup],
          apiVersions: [cnpgVersion],
          resources: ["clusters"],
          operations: ["CREATE", "UPDATE"],
        },
      ],
    },
    matchConditions: [{ name: "hasOwner", expression: "has(object.metadata.ownerReferences)" }],
    mutations: [
      {
        patchType: "JSONPatch",
        jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/metadata/ownerReferences'}]" },
      },
    ],
  },
);
