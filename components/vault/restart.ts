import { FixableError } from "../../base/fixableError";
import { NotYet, poll, Settling } from "../../base/wait";
import { ApiError, type Connection } from "../shared/kubernetes/connection";
import { isLostRequest } from "../shared/kubernetes/lostRequests";
import { isReady } from "../shared/kubernetes/readiness";
import { statefulSetPods } from "../shared/kubernetes/statefulSets";
import type { Flavor } from "./flavors";
import { vaultNamespace } from "./names";
import { serverLabels } from "./values";

/** A pod of Vault. */
export interface VaultPod {
  readonly name: string;
  /** It runs with an older template than its StatefulSet has. */
  readonly isOutdated: boolean;
  /** It is unsealed, and replicates. */
  readonly isReady: boolean;
  /** Default: only if it is ready. */
  readonly isUnsealed?: boolean;
  readonly isActive: boolean;
}

interface ListedPod extends VaultPod {
  /** Tells a pod from its successor. Undefined while it is missing or terminates. */
  readonly uid: string | undefined;
}

/** A new server votes only after it has replicated for this time. */
const settleSeconds = 10;

const progressLooks = 20;

/**
 * The pod to restart now: standbys first, and only while all pods are ready. An outdated pod that is not
 * ready comes first, because the restart may be its fix. An unsealed pod keeps running while another one is
 * sealed: with the new template, it might not unseal again.
 */
export function nextRestart(pods: readonly VaultPod[]): VaultPod | undefined {
  const outdated = pods.filter(({ isOutdated }) => isOutdated);
  const isSealed = ({ isReady, isUnsealed }: VaultPod): boolean => !isReady && isUnsealed !== true;
  if (pods.some(isSealed)) return outdated.find(isSealed);
  if (pods.some(({ isReady }) => !isReady)) return outdated.find(({ isReady }) => !isReady);
  return outdated.find(({ isActive }) => !isActive) ?? outdated[0];
}

/** All pods that the StatefulSet must have; undefined until its controller has read the new template. */
async function vaultPods(
  api: Connection,
  flavor: Flavor,
): Promise<readonly ListedPod[] | undefined> {
  const { release } = flavor.chart;
  const found = await statefulSetPods(api, vaultNamespace, release, serverLabels(flavor));
  return found?.members.map(({ name, pod, isOutdated }) => ({
    name,
    isOutdated,
    uid: pod?.metadata?.uid,
    isActive: pod?.metadata?.labels?.[`${flavor.name}-active`] === "true",
    isUnsealed: (pod?.status?.containerStatuses ?? []).some(
      (container) => container.name === flavor.name && container.ready === true,
    ),
    isReady: isReady(pod),
  }));
}

/** Deletes this pod, and never its successor. */
async function deletePod(api: Connection, { name, uid }: ListedPod): Promise<void> {
  console.error(`Vault: restarting ${name}`);
  const path = `/api/v1/namespaces/${vaultNamespace}/pods/${name}`;
  const preconditions = uid === undefined ? {} : { uid };
  try {
    await api.ask({ method: "DELETE", path, body: { preconditions } });
  } catch (error) {
    const isAlreadyDeleted = error instanceof ApiError && [404, 409].includes(error.status);
    if (!isAlreadyDeleted) throw error;
  }
}

/** Waits until a pod may restart, and deletes it; or until all pods are current. */
function restartNextPod(
  api: Connection,
  flavor: Flavor,
  hasRestarted: boolean,
): Promise<"restarted" | "complete"> {
  const { timeoutSeconds } = flavor.chart;
  let unready: readonly string[] = [];
  /** The looks in a row, a second apart, that have found all pods ready. */
  let readyLooks = 0;
  /** The pod whose deletion was sent. If the answer is lost, the API server may still execute it. */
  let doomed: ListedPod | undefined;

  const look = async (): Promise<NotYet | "restarted" | "complete"> => {
    const pods = await vaultPods(api, flavor);
    if (pods === undefined) {
      unready = [flavor.name];
      return new NotYet();
    }
    if (doomed && !pods.some(({ uid }) => uid === doomed?.uid)) return "restarted";

    unready = pods.filter(({ isReady }) => !isReady).map(({ name }) => name);
    // The pods of a new Vault become ready only after its initialization.
    const isSettled = !hasRestarted || unready.length === 0;
    if (isSettled && pods.every(({ isOutdated }) => !isOutdated)) return "complete";

    const nextName = nextRestart(pods)?.name;
    const next = pods.find(({ name }) => name === nextName);
    if (next === undefined) return new NotYet();
    if (next.isReady && readyLooks < settleSeconds) return new Settling();
    // A second ready pod must not follow one whose deletion may still arrive.
    doomed = next.isReady ? (doomed ?? next) : next;
    await deletePod(api, doomed);
    return "restarted";
  };

  return poll(look, {
    seconds: timeoutSeconds,
    pollSeconds: 1,
    tolerates: isLostRequest,
    onPending: ({ isSettling, error, looks }) => {
      readyLooks = isSettling ? readyLooks + 1 : 0;
      if (isSettling || looks % progressLooks !== 0) return;
      const awaited = error === undefined ? unready.join(", ") : "the Kubernetes API";
      console.error(`Vault: waiting for ${awaited}`);
    },
    onTimeout: ({ error }) => {
      // After a failed look, the state of the pods is unknown.
      if (error instanceof Error) throw error;
      throw new FixableError(
        `Vault: ${unready.join(", ")} not ready after ${timeoutSeconds} s, so no other pod restarts`,
        `find the cause with 'kubectl -n ${vaultNamespace} describe pod ${unready.join(" ")}' and docs/runbooks/vault.md, then run 'hybrid up' again`,
      );
    },
  });
}

/**
 * Restarts the outdated pods one at a time, the active one last.
 *
 * @throws Error if a pod does not become ready. The remaining pods keep running.
 */
export async function restartOutdatedPods(api: Connection, flavor: Flavor): Promise<void> {
  let hasRestarted = false;
  while ((await restartNextPod(api, flavor, hasRestarted)) === "restarted") hasRestarted = true;
}
