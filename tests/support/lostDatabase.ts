import type { JsonObject } from "../../base/json";

/* The application `db`, whose PostgreSQL has its data on no volume. */

export const databasePodPath = "/api/v1/namespaces/db/pods/db-1";

export const databasePodSpec = { containers: [{ name: "db", image: "postgres:17.6" }] };

export const databasePod = (nodeName: string): JsonObject => ({
  metadata: {
    labels: { "app.kubernetes.io/name": "db" },
    ownerReferences: [{ kind: "ReplicaSet", name: "db", controller: true }],
  },
  spec: { ...databasePodSpec, nodeName },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    containerStatuses: [{ name: "db", state: { running: {} } }],
  },
});

export const confirmedAgo = (minutes: number): JsonObject => ({
  metadata: {
    annotations: {
      "hybrid.cluster/dump-confirmed": new Date(Date.now() - minutes * 60_000).toISOString(),
    },
  },
});

export const lossOf = (actor: string): string =>
  `${actor} would lose the database of 'db' in /var/lib/postgresql/data`;
