import { numberAt, textAt, valueAt } from "../../base/json";
import type { Store } from "../../simulation/store";
import type { ApiClient } from "./apiClient";
import { annotationOf, type ApiObject, referenceTo } from "./apiObject";
import { type Controller, type ControllerOptions, runControllers } from "./controllers";
import { definitions } from "./definitions/schema";
import { featureOperators } from "./featureOperators";
import { galeraObjects, galeraStep, generationKey } from "./galera";
import { powerDnsOperator } from "./powerDns";
import { simulatedReloader } from "./reloader";
import { ownConditions, writeStatus } from "./statusConditions";
import { talosCoreDns } from "./talosCoreDns";
import { attacher } from "./attacher";
import { volumes } from "./volumes";
import type { WatchedClient } from "./watchedClient";

const condition = (type: string, isTrue = true) => ({
  type,
  isTrue,
  reason: isTrue ? type : "NotReady",
  message: "Simulated by the lab.",
});

const mariaDbApi = "k8s.mariadb.com/v1alpha1";

const certManager = "cert-manager.io/v1";
const externalSecrets = "external-secrets.io";

/** The condition that the operator of each kind sets, and that the program waits for. */
const conditions = [
  [certManager, "ClusterIssuer", "Ready"],
  [certManager, "Issuer", "Ready"],
  [certManager, "Certificate", "Ready"],
  [`${externalSecrets}/v1`, "ClusterSecretStore", "Ready"],
  [`${externalSecrets}/v1`, "ExternalSecret", "Ready"],
  [`${externalSecrets}/v1alpha1`, "PushSecret", "Ready"],
  [mariaDbApi, "Database", "Ready"],
  [mariaDbApi, "User", "Ready"],
  [mariaDbApi, "Grant", "Ready"],
  [mariaDbApi, "SqlJob", "Complete"],
  [mariaDbApi, "PhysicalBackup", "Complete"],
] as const;

async function reportSuccess(client: ApiClient): Promise<void> {
  for (const [apiVersion, kind, type] of conditions) {
    for (const object of await client.list(apiVersion, kind)) {
      await writeStatus(client, object, {
        conditions: ownConditions(object, [condition(type)]),
        ...(kind.endsWith("Secret") && {
          syncedResourceVersion: `${numberAt(object, "metadata", "generation")}-simulated`,
        }),
      });
    }
  }
}

/** Runs the Galera nodes of a cluster. The cluster is ready while all of them are. */
async function runGalera(client: ApiClient, cluster: ApiObject): Promise<void> {
  const { name, namespace } = referenceTo(cluster);
  const statefulSets = await client.list("apps/v1", "StatefulSet", { namespace });
  const existing = statefulSets.find(({ metadata }) => metadata.name === name);
  const generation = String(numberAt(cluster, "metadata", "generation"));
  const isCurrent = existing !== undefined && annotationOf(existing, generationKey) === generation;
  if (!isCurrent && valueAt(cluster, "spec", "suspend") !== true) {
    const options = { manager: "mariadb-operator", takesOver: true };
    for (const object of galeraObjects(cluster)) await client.apply(object, options);
  }
  const labelSelector = `app.kubernetes.io/name=mariadb,app.kubernetes.io/instance=${name}`;
  const pods = await client.list("v1", "Pod", { namespace, labelSelector });
  const step = galeraStep(cluster, isCurrent ? existing : undefined, pods);
  for (const pod of step.restarts) await client.delete(referenceTo(pod));
  const reported = Object.entries(step.conditions).map(([type, isTrue]) => condition(type, isTrue));
  await writeStatus(client, cluster, { conditions: ownConditions(cluster, reported) });
}

const talosAccounts = definitions("talos.dev/v1alpha1", "Namespaced", "ServiceAccount");

/** Talos creates this definition if its machine config allows pods to access its API. */
async function defineTalosAccounts(client: ApiClient): Promise<void> {
  const existing = await client.list("apiextensions.k8s.io/v1", "CustomResourceDefinition");
  const isDefined = existing.some(
    ({ metadata }) => metadata.name === talosAccounts[0]?.metadata.name,
  );
  if (isDefined) return;
  for (const definition of talosAccounts) await client.apply(definition, { manager: "talos" });
}

/** Talos creates it once, and leaves an existing one as it is. */
async function createCorefile(client: ApiClient): Promise<void> {
  const existing = await client.list("v1", "ConfigMap", { namespace: "kube-system" });
  if (existing.some(({ metadata }) => metadata.name === talosCoreDns.metadata.name)) return;
  await client.apply(talosCoreDns, { manager: "talos" });
}

const talosControllers: readonly Controller[] = [
  { name: "talos (simulated)", reconcile: defineTalosAccounts },
  { name: "talos manifests (simulated)", reconcile: createCorefile },
];

export const operators: readonly Controller[] = [
  { name: "operators (simulated)", reconcile: reportSuccess },
  {
    name: "mariadb-operator (simulated)",
    reconcile: async (client) => {
      const clusters = await client.list(mariaDbApi, "MariaDB");
      const present = clusters.filter(
        (cluster) => textAt(cluster, "metadata", "deletionTimestamp") === "",
      );
      for (const cluster of present) await runGalera(client, cluster);
    },
  },
  powerDnsOperator,
  ...featureOperators(),
];

/** Simulates the operators: creates the objects and conditions that other resources wait for. */
export const simulateOperators = (
  client: WatchedClient,
  options: ControllerOptions,
  world?: Store,
): Promise<void> =>
  runControllers(
    client,
    [
      ...talosControllers,
      ...operators,
      simulatedReloader(),
      volumes(world),
      ...(world ? [attacher(world)] : []),
    ],
    options,
  );
