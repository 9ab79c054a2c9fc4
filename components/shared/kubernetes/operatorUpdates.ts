import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { FixableError } from "../../../base/fixableError";
import { type JsonObject, objectsAt, valueAt } from "../../../base/json";
import type { Container, Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import type { ExternalSecret, PushSecret } from "../../../base/kubernetes/kinds/externalSecrets";
import { parseQuantity } from "../../../base/quantity";
import { ownValue } from "../../../base/values";
import { fullReason, NotYet, poll, Settling } from "../../../base/wait";
import { resourceHook } from "../run/hooks";
import { ClusterProvider } from "./clusterProvider";
import type { Connection } from "./connection";
import { ImagePulls } from "./imagePulls";
import { isReady, readyConditionOf } from "./readiness";

/*
 * The condition `Ready` of these kinds has no `observedGeneration`. After an update, `pulumi.com/waitFor` accepts the
 * value from before it.
 */

type Api = Pick<Connection, "ask">;

interface UpdateRule {
  /** For changes that leave no trace in the status: how long the object must stay ready. */
  readonly stableSeconds: number;
  readonly timeoutSeconds: number;
  /** What shows that the operator has not applied the spec yet; empty if nothing does. */
  readonly pending?: (object: JsonObject, pods: readonly Pod[]) => string;
  readonly podSelector?: (name: string) => string;
  /** The image that the spec gives to the pods. */
  readonly image?: (object: JsonObject) => string;
}

const imageOf = (cluster: PostgresCluster): string => cluster.spec?.imageName ?? "";

const memoryLimitOf = (resources: Container["resources"]): number | undefined =>
  parseQuantity(resources?.limits?.["memory"]);

function pendingInstances(cluster: PostgresCluster, pods: readonly Pod[]): string {
  const isCurrent = ({ image = "", resources }: Container): boolean =>
    image === imageOf(cluster) &&
    memoryLimitOf(resources) === memoryLimitOf(cluster.spec?.resources);
  const updated = pods
    .filter((pod) => isReady(pod) && !pod.metadata?.deletionTimestamp)
    .filter((pod) => pod.spec?.containers?.some(isCurrent));
  const instances = cluster.spec?.instances ?? 0;
  if (updated.length === instances) return "";
  return `${updated.length} of ${instances} instances are updated and ready`;
}

function pendingSynchronization({ metadata, status }: ExternalSecret | PushSecret): string {
  const syncedGeneration = Number.parseInt(status?.syncedResourceVersion ?? "");
  return syncedGeneration === (metadata?.generation ?? 0) ? "" : "it is not synchronized";
}

const stable: UpdateRule = { stableSeconds: 5, timeoutSeconds: 180 };

const synchronized: UpdateRule = { ...stable, stableSeconds: 0, pending: pendingSynchronization };

const rules: Readonly<Record<string, UpdateRule>> = {
  "clusters.postgresql.cnpg.io": {
    stableSeconds: 15,
    timeoutSeconds: 1_800,
    pending: pendingInstances,
    podSelector: (name) => `cnpg.io/cluster=${name},cnpg.io/podRole=instance`,
    image: imageOf,
  },
  "externalsecrets.external-secrets.io": synchronized,
  "pushsecrets.external-secrets.io": synchronized,
  "clustersecretstores.external-secrets.io": stable,
  "databases.k8s.mariadb.com": stable,
  "users.k8s.mariadb.com": stable,
  "grants.k8s.mariadb.com": stable,
};

interface Reference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

const pluralOf = ({ kind }: Reference): string => `${kind.toLowerCase()}s`;
const resourceOf = (object: Reference): string =>
  `${pluralOf(object)}.${object.apiVersion.replace(/\/.*/, "")}`;

const waitsOnce = "A run without another change does not wait for it again";

/** Waits until the operator has applied the spec of an object. @throws Error with what it still lacks */
export async function untilApplied(api: Api, object: Reference): Promise<void> {
  const { apiVersion, kind, name, namespace } = object;
  const rule = ownValue(rules, resourceOf(object)) ?? stable;
  const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
  const kubectl = `kubectl${namespace === undefined ? "" : ` -n ${namespace}`}`;
  const labelSelector = rule.podSelector?.(name);
  const pulls = new ImagePulls();
  const listPods = async (): Promise<readonly Pod[]> => {
    if (labelSelector === undefined) return [];
    const path = `/api/v1${scope}/pods`;
    return objectsAt(await api.ask({ method: "GET", path, query: { labelSelector } }), "items");
  };

  let lastPendingAt = Date.now();
  const look = async (): Promise<NotYet | { readonly wrongImage?: string }> => {
    const path = `/apis/${apiVersion}${scope}/${pluralOf(object)}/${name}`;
    const live = (await api.ask({ method: "GET", path })) as JsonObject;
    const pods = await listPods();
    const wrongImage = pulls.observe(pods).find((image) => image === rule.image?.(live));
    if (wrongImage !== undefined) return { wrongImage };
    const message = readyConditionOf(live)?.message ?? "";
    if (!isReady(live)) return new NotYet(message || "it is not ready");
    const pending = rule.pending?.(live, pods);
    if (pending) return new NotYet(pending);
    return Date.now() - lastPendingAt < rule.stableSeconds * 1_000 ? new Settling() : {};
  };
  const { wrongImage } = await poll(look, {
    seconds: rule.timeoutSeconds,
    pollSeconds: 1,
    // The API server may be down for a while.
    tolerates: () => true,
    onPending: ({ isSettling }) => {
      if (!isSettling) lastPendingAt = Date.now();
    },
    onTimeout: (pending) => {
      throw new FixableError(
        `${kind} ${name}: not ready ${rule.timeoutSeconds} s after its change: ${fullReason(pending)}. ${waitsOnce}`,
        `undo the change, or find the cause with: ${kubectl} describe ${resourceOf(object)} ${name}`,
      );
    },
  });
  if (wrongImage === undefined) return;
  throw new FixableError(
    `${kind} ${name}: the registry does not serve its image, got "${wrongImage}". ${waitsOnce}`,
    `correct it, run 'hybrid up', and during its wait: ${kubectl} delete pod -l ${labelSelector ?? ""} --field-selector status.phase=Pending`,
  );
}

/** The options of an awaited object, with a hook that waits for its update if its kind needs one. */
export function withUpdateWait(
  resourceName: string,
  object: Reference,
  opts: pulumi.CustomResourceOptions,
): pulumi.CustomResourceOptions {
  const provider = ClusterProvider.of(opts);
  if (provider === undefined || !Object.hasOwn(rules, resourceOf(object))) return opts;
  const hook = resourceHook(
    `${resourceName}-${object.kind}-applied`,
    async ({ oldInputs, newInputs }) => {
      if (isDeepStrictEqual(valueAt(oldInputs, "spec"), valueAt(newInputs, "spec"))) return;
      await provider.connect((api) => untilApplied(api, object));
    },
  );
  const afterUpdate = [...(opts.hooks?.afterUpdate ?? []), hook];
  return { ...opts, hooks: { ...opts.hooks, afterUpdate } };
}
