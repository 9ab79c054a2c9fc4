import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import {
  deepEqual,
  type Json,
  numberAt,
  objectsAt,
  ownValue,
  textAt,
  valueAt,
} from "../../config/base/json";
import { messageOf } from "../../config/base/messageOf";
import { parseQuantity } from "../../config/base/quantity";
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
  readonly pending?: (object: Json, pods: readonly Json[]) => string;
  readonly podSelector?: (name: string) => string;
}

function pendingInstances(cluster: Json, pods: readonly Json[]): string {
  const memoryOf = (part: Json | undefined): number | undefined =>
    parseQuantity(valueAt(part, "resources", "limits", "memory"));
  const isCurrent = (container: Json): boolean =>
    textAt(container, "image") === textAt(cluster, "spec", "imageName") &&
    memoryOf(container) === memoryOf(valueAt(cluster, "spec"));
  const { length } = pods.filter(
    (pod) =>
      isReady(pod) &&
      textAt(pod, "metadata", "deletionTimestamp") === "" &&
      objectsAt(pod, "spec", "containers").some(isCurrent),
  );
  const instances = numberAt(cluster, "spec", "instances");
  return length === instances ? "" : `${length} of ${instances} instances are updated and ready`;
}

const stable: UpdateRule = { stableSeconds: 5, timeoutSeconds: 180 };

const synchronized: UpdateRule = {
  ...stable,
  stableSeconds: 0,
  pending: (object) =>
    Number.parseInt(textAt(object, "status", "syncedResourceVersion")) ===
    numberAt(object, "metadata", "generation")
      ? ""
      : "it is not synchronized",
};

const rules: Readonly<Record<string, UpdateRule>> = {
  "clusters.postgresql.cnpg.io": {
    stableSeconds: 15,
    timeoutSeconds: 1_800,
    pending: pendingInstances,
    podSelector: (name) => `cnpg.io/cluster=${name},cnpg.io/podRole=instance`,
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

const waitsOnce = "A run without another change does not wait for it again.";

/** Waits until the operator has applied the spec of an object. @throws Error with what it still lacks */
export async function untilApplied(api: Api, object: Reference): Promise<void> {
  const { apiVersion, kind, name, namespace } = object;
  const rule = ownValue(rules, resourceOf(object)) ?? stable;
  const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
  const kubectl = `kubectl${namespace === undefined ? "" : ` -n ${namespace}`}`;
  const labelSelector = rule.podSelector?.(name);
  const pulls = new ImagePulls();
  const observe = async (): Promise<{ pending: string; wrongImage?: string | undefined }> => {
    const path = `/apis/${apiVersion}${scope}/${pluralOf(object)}/${name}`;
    const live = await api.ask({ method: "GET", path });
    const list = { method: "GET", path: `/api/v1${scope}/pods`, query: { labelSelector } } as const;
    const pods = labelSelector === undefined ? [] : objectsAt(await api.ask(list), "items");
    const message = textAt(readyConditionOf(live), "message") || "it is not ready";
    return {
      pending: isReady(live) ? (rule.pending?.(live, pods) ?? "") : message,
      wrongImage: pulls.observe(pods).find((one) => one === textAt(live, "spec", "imageName")),
    };
  };
  const start = Date.now();
  for (let lastPending = start; ;) {
    // The API server may be down for a while.
    const { pending, wrongImage } = await observe().catch((error: unknown) => ({
      pending: messageOf(error),
      wrongImage: undefined,
    }));
    if (wrongImage !== undefined) {
      throw new Error(
        `${kind} ${name}: the registry does not serve its image, got "${wrongImage}". ${waitsOnce} Fix: correct it, run 'hybrid up', and ` +
          `during its wait: ${kubectl} delete pod -l ${labelSelector ?? ""} --field-selector status.phase=Pending`,
      );
    }
    if (pending !== "") lastPending = Date.now();
    else if (Date.now() - lastPending >= rule.stableSeconds * 1_000) return;
    if (lastPending - start >= rule.timeoutSeconds * 1_000) {
      throw new Error(
        `${kind} ${name}: not ready ${rule.timeoutSeconds} s after its change: ${pending}. ${waitsOnce} ` +
          `Fix: undo the change, or find the cause with: ${kubectl} describe ${resourceOf(object)} ${name}`,
      );
    }
    await sleep(1_000);
  }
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
      if (deepEqual(valueAt(oldInputs, "spec"), valueAt(newInputs, "spec"))) return;
      await provider.connect((api) => untilApplied(api, object));
    },
  );
  const afterUpdate = [...(opts.hooks?.afterUpdate ?? []), hook];
  return { ...opts, hooks: { ...opts.hooks, afterUpdate } };
}
