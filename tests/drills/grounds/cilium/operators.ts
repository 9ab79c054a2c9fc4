import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { kourier } from "../../../../platform/apps/model/scaleToZero";
import { statefulSetOf } from "../../../../platform/features/monitoring/lab";
import { instancesOf } from "../../../../platform/features/postgres/lab";
import { workloadsOf } from "../../../../platform/features/serverless/lab";
import type { Workload } from "../../../support/workloads";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { galeraObjects } from "../../../../lab/kubernetes/galera";

/* What operators, tenants and the charts without a source would create. */

function podsOf(
  namespace: string,
  name: string,
  metadata: JsonObject,
  ports: readonly JsonObject[] = [],
): ApiObject {
  const template = { metadata, spec: { containers: [{ name: "main", image: name, ports }] } };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { namespace, name }, spec: { template } };
}

/** The workloads that follow from an object, as in the lab. */
export function workloadsFor(object: ApiObject): readonly ApiObject[] {
  const { kind, metadata } = object;
  if (kind === "MariaDB") return galeraObjects(object);
  if (kind === "Cluster") return [instancesOf(object)];
  if (kind === "Prometheus") return [statefulSetOf(object)];
  if (kind.startsWith("Knative")) return workloadsOf(object);
  if (["SqlJob", "PhysicalBackup"].includes(kind)) {
    return [
      podsOf(
        textAt(metadata, "namespace"),
        kind.toLowerCase(),
        objectAt(object, "spec", "podMetadata"),
      ),
    ];
  }
  const isTenant = kind === "Namespace" && metadata.name.startsWith("tenant-");
  return isTenant ? [podsOf(metadata.name, "app", {}, [{ containerPort: 8080 }])] : [];
}

/** The workloads of PostgreSQL, without the Jobs of its namespace. */
export const postgresServers = /^databases\/(postgres|.+-db)$/;

/** A workload, and the name, port and target port of its Service. */
const services: readonly (readonly [RegExp, string, number, number?])[] = [
  [/^dns\/galera$/, "galera-primary", 3306],
  [/^vault\/openbao$/, "openbao-active", 8200],
  [postgresServers, "$1-rw", 5432],
  [/^harbor\/harbor-nginx$/, "harbor", 80, 8080],
  [/^harbor\/harbor-core$/, "harbor-core", 80, 8080],
  ...[kourier.external, kourier.internal].map(
    ({ service, port }) => [/.*kourier-gateway$/, service, 80, port] as const,
  ),
];

export const servicesFor = ({ id, namespace, labels }: Workload): readonly ApiObject[] =>
  services
    .filter(([pattern]) => pattern.test(id))
    .map(([pattern, name, port, targetPort = port]) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: id.replace(pattern, name), namespace },
      spec: { selector: labels, ports: [{ name: "main", port, targetPort }] },
    }));
