import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { UnreachableError } from "../../components/shared/kubernetes/connection";
import {
  isObject,
  numberAt,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../base/json";
import { hasBrokenImage } from "../nodes/brokenImages";
import type { ApiClient, ApiReader, ListFilter } from "./apiClient";
import {
  annotationOf,
  type ApiObject,
  conditionsOf,
  described,
  isTrue,
  type ObjectReference,
  referenceTo,
} from "./apiObject";

/** The object exists, but is not ready, or is not deleted in time. */
export class NotReadyError extends Error {}

export interface Waiting {
  readonly timeoutSeconds?: number | undefined;
  /** Ends the waiting. */
  readonly signal?: AbortSignal | undefined;
}

const defaultTimeoutSeconds = 600;
/** A pod with a broken image never starts in the lab, so a longer wait has the same result. */
const brokenImageSeconds = 10;
/** Changes within this time cause one request. */
const debounceMilliseconds = 100;

/** Whether the status describes the present spec. */
const isObserved = (object: ApiObject): boolean =>
  count(object, "observedGeneration") === numberAt(object, "metadata", "generation");

const count = (object: ApiObject, key: string): number => numberAt(object, "status", key);

/** Pods of a StatefulSet or DaemonSet with this strategy are replaced when somebody deletes them. */
const isOnDelete = (object: ApiObject): boolean =>
  textAt(object, "spec", "updateStrategy", "type") === "OnDelete";

/** Conditions of a complete rollout. */
const workloadRules: Readonly<Record<string, (object: ApiObject) => boolean>> = {
  Deployment: (object) => {
    const updated = count(object, "updatedReplicas");
    const isUpdated = updated === numberAt(object, "spec", "replicas");
    return isUpdated && count(object, "replicas") === updated && isTrue(object, "Available");
  },
  // One node may be unavailable during an update.
  DaemonSet: (object) =>
    count(object, "updatedNumberScheduled") === count(object, "desiredNumberScheduled") &&
    count(object, "numberReady") >= count(object, "desiredNumberScheduled") - 1,
  StatefulSet: (object) =>
    isOnDelete(object) ||
    ["updatedReplicas", "readyReplicas"].every(
      (key) => count(object, key) === numberAt(object, "spec", "replicas"),
    ),
};

/** `helm --wait` subtracts `maxUnavailable` from the replicas of a Deployment. It may then wait for no pod. */
export function isAwaitedByHelm({ kind, spec }: ApiObject): boolean {
  if (kind !== "Deployment") return Object.hasOwn(workloadRules, kind);
  const rolling = objectAt(spec, "strategy", "rollingUpdate");
  const replicas = Number(valueAt(spec, "replicas") ?? 1);
  const pods = (key: string): number => {
    const text = templateText(rolling[key] ?? "25%");
    return Number.parseInt(text) * (text.endsWith("%") ? replicas / 100 : 1);
  };
  // Kubernetes stops one pod if it may start none.
  const unavailable = Math.floor(pods("maxUnavailable")) || Number(pods("maxSurge") === 0);
  return unavailable < replicas;
}

/** Whether all pods of a workload run with its present spec. True for any other object. */
export function isRolledOut(object: ApiObject): boolean {
  const rule = workloadRules[object.kind];
  return rule === undefined || (isObserved(object) && rule(object));
}

const endpointSlicesOf = ({ metadata }: ApiObject): [string, string, ListFilter] => [
  "discovery.k8s.io/v1",
  "EndpointSlice",
  {
    namespace: textAt(metadata, "namespace"),
    labelSelector: `kubernetes.io/service-name=${metadata.name}`,
  },
];

const hasReadyEndpoint = (slice: ApiObject): boolean =>
  objectsAt(slice, "endpoints").some(
    ({ conditions }) => isObject(conditions) && conditions["ready"] === true,
  );

/** Like the official provider, waits until a Service with a selector has a ready endpoint. */
async function isServed(object: ApiObject, client: ApiReader): Promise<boolean> {
  const hasSelector = Object.keys(objectAt(object, "spec", "selector")).length > 0;
  if (!hasSelector || textAt(object, "spec", "clusterIP") === "None") return true;
  return (await client.list(...endpointSlicesOf(object))).some(hasReadyEndpoint);
}

/** An expression of `pulumi.com/waitFor`: `condition=Ready`, `jsonpath={.status.phase}=Running`, or a path that must exist. */
function isMet(object: ApiObject, expression: string): boolean {
  const [, condition] = /^condition=(\w+)$/.exec(expression) ?? [];
  if (condition !== undefined) {
    const found = objectsAt(object, "status", "conditions").find(({ type }) => type === condition);
    const observed =
      found?.["observedGeneration"] ?? valueAt(object, "status", "observedGeneration");
    const isOld = Number(observed) < numberAt(object, "metadata", "generation");
    return !isOld && isTrue(object, condition);
  }
  const [, path, value] = /^jsonpath=\{(.+)\}(?:=(.+))?$/.exec(expression) ?? [];
  if (path === undefined) {
    throw new Error(
      `pulumi.com/waitFor: expected 'condition=<type>' or 'jsonpath={<path>}=<value>', ` +
        `got '${expression}'`,
    );
  }
  const keys = [...path.matchAll(/\['([^']+)'\]|\.(\w+)/g)].map(([, quoted, key]) => quoted ?? key);
  // Not every kind reports its generation.
  const isCurrent =
    valueAt(object, "status", "observedGeneration") === undefined || isObserved(object);
  const found = valueAt(object, ...(keys as string[]));
  return isCurrent && found !== undefined && (value === undefined || templateText(found) === value);
}

/** The expressions of `pulumi.com/waitFor`, which is one or a JSON list. */
function expressionsOf(object: ApiObject): readonly string[] {
  const text = annotationOf(object, "pulumi.com/waitFor");
  if (text === "") return [];
  return text.startsWith("[") ? (JSON.parse(text) as string[]) : [text];
}

/**
 * Whether the official provider ends its wait for an update before the new pod exists. While the old pods of a
 * `Recreate` Deployment stop, its conditions still describe the previous rollout.
 *
 * @param applied the response to the update
 */
export const isTakenForReady = (applied: ApiObject): boolean =>
  applied.kind === "Deployment" &&
  textAt(applied, "spec", "strategy", "type") === "Recreate" &&
  expressionsOf(applied).length === 0 &&
  isTrue(applied, "Available") &&
  conditionsOf(applied).some(({ reason }) => reason === "NewReplicaSetAvailable");

/** What Helm waits for. It ignores the `pulumi.com/waitFor` that a `Patch` has left. */
export const missingPods = (object: ApiObject): string => (isRolledOut(object) ? "" : "ready pods");

/** The unmet readiness conditions of an object; empty if it is ready. */
export async function missing(object: ApiObject, client: ApiReader): Promise<string> {
  const expressions = expressionsOf(object);
  if (expressions.length > 0) {
    return expressions.filter((expression) => !isMet(object, expression)).join(" and ");
  }
  if (object.kind === "Service") return (await isServed(object, client)) ? "" : "a ready pod";
  if (object.kind === "ResourceQuota") {
    const [wanted, enforced] = ["spec", "status"].map((part) => objectAt(object, part, "hard"));
    return isDeepStrictEqual(wanted, enforced) ? "" : "its limits in its status";
  }
  return missingPods(object);
}

/** The latest warnings about an object. Only the provider's built-in wait adds those of its ReplicaSets and pods. */
async function warningsAbout(client: ApiClient, object: ApiObject): Promise<string> {
  const reference = referenceTo(object);
  const isReported = (name: string): boolean =>
    expressionsOf(object).length > 0 ? name === reference.name : name.startsWith(reference.name);
  const events = await client.list("v1", "Event", {
    namespace: reference.namespace ?? "default",
    fieldSelector: "type=Warning",
  });
  const messages = events
    .filter((event) => isReported(textAt(event, "involvedObject", "name")))
    .map((event) => `\n  event: ${textAt(event, "reason")}: ${textAt(event, "message")}`);
  return [...new Set(messages)].slice(-5).join("");
}

/** A Service becomes ready without a change of its own. */
function awaitProgress(client: ApiClient, object: ApiObject): Promise<void> {
  const isDeleted = "deletionTimestamp" in object.metadata;
  return object.kind === "Service" && !isDeleted && expressionsOf(object).length === 0
    ? client.awaitMatch(...endpointSlicesOf(object), hasReadyEndpoint)
    : client.awaitChange(object);
}

/** Watches an object until no condition is pending. */
async function watch(
  client: ApiClient,
  reference: ObjectReference,
  { timeoutSeconds = defaultTimeoutSeconds, signal }: Waiting,
  reasonToWait: (object: ApiObject | undefined) => Promise<string> | string,
): Promise<ApiObject | undefined> {
  const deadline = Date.now() + timeoutSeconds * 1_000;
  for (;;) {
    const isCancelled = signal?.aborted === true;
    const isLate = isCancelled || Date.now() > deadline;
    const debounce = sleep(debounceMilliseconds);
    try {
      const object = await client.get(reference);
      const reason = await reasonToWait(object);
      if (reason === "") return object;
      if (isLate) {
        const end = isCancelled ? "cancelled" : `timed out after ${String(timeoutSeconds)} s`;
        const warnings = object ? await warningsAbout(client, object) : "";
        throw new NotReadyError(`${described(reference)}: ${end}, ${reason}${warnings}`);
      }
      // The next request reports a failed connection.
      if (object) await awaitProgress(client, object).catch(() => undefined);
    } catch (error) {
      // The API server may be down for a while.
      if (isLate || !(error instanceof UnreachableError)) throw error;
    }
    await debounce;
  }
}

/**
 * Waits until an object is ready.
 *
 * @throws NotReadyError with what is missing, and the events about it
 */
export async function untilReady(
  client: ApiClient,
  applied: ApiObject,
  { timeoutSeconds = defaultTimeoutSeconds, signal }: Waiting = {},
  unmet: (object: ApiObject, reader: ApiReader) => Promise<string> | string = missing,
): Promise<ApiObject> {
  const isAwaited = annotationOf(applied, "pulumi.com/skipAwait") !== "true";
  if (!isAwaited || (await unmet(applied, client)) === "") return applied;
  const isBroken = hasBrokenImage(objectAt(applied, "spec", "template", "spec"));
  const waiting = {
    signal,
    timeoutSeconds: isBroken ? Math.min(timeoutSeconds, brokenImageSeconds) : timeoutSeconds,
  };
  const ready = await watch(client, referenceTo(applied), waiting, async (object) => {
    if (object === undefined) return "it was deleted";
    const lacking = await unmet(object, client);
    return lacking === "" ? "" : `waiting for ${lacking}`;
  });
  return ready ?? applied;
}

/** Deletes an object and waits until it no longer exists. @throws NotReadyError */
export async function remove(
  client: ApiClient,
  reference: ObjectReference,
  waiting: Waiting = {},
): Promise<void> {
  const existing = await client.get(reference);
  if (existing === undefined) return;
  await client.delete(reference);
  const uid = textAt(existing, "metadata", "uid");
  await watch(client, reference, waiting, (object) =>
    object === undefined || textAt(object, "metadata", "uid") !== uid
      ? ""
      : `deletion waits for finalizers ${templateText(object.metadata["finalizers"])}`,
  );
}
