import { setTimeout as sleep } from "node:timers/promises";
import { objectsAt, textAt } from "../../config/base/json";
import type { Connection } from "../kubernetes/connection";
import { isReady } from "../kubernetes/readiness";
import { statefulSetPods } from "../kubernetes/statefulSets";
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

/** A new server votes only after it has replicated for this time. */
const settleSeconds = 10;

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
): Promise<readonly VaultPod[] | undefined> {
  const { release } = flavor.chart;
  const found = await statefulSetPods(api, vaultNamespace, release, serverLabels(flavor));
  return found?.members.map(({ name, pod, isOutdated }) => ({
    name,
    isOutdated,
    isActive: textAt(pod, "metadata", "labels", `${flavor.name}-active`) === "true",
    isUnsealed: objectsAt(pod, "status", "containerStatuses").some(
      (container) => container["name"] === flavor.name && container["ready"] === true,
    ),
    isReady: isReady(pod),
  }));
}

/**
 * Restarts the outdated pods one at a time, the active one last.
 *
 * @throws Error if a pod does not become ready. The remaining pods keep running.
 */
export async function restartOutdatedPods(api: Connection, flavor: Flavor): Promise<void> {
  const { timeoutSeconds } = flavor.chart;
  let hasRestarted = false;
  for (let seconds = 0, readySeconds = 0; ; seconds += 1) {
    const pods = await vaultPods(api, flavor);
    const waiting = pods?.flatMap(({ name, isReady }) => (isReady ? [] : name)) ?? [flavor.name];
    // The pods of a new Vault become ready only after its initialization.
    const isSettled = !hasRestarted || waiting.length === 0;
    if (isSettled && pods?.every(({ isOutdated }) => !isOutdated)) return;
    readySeconds = waiting.length === 0 ? readySeconds + 1 : 0;
    const next = nextRestart(pods ?? []);
    if (next !== undefined && (!next.isReady || readySeconds > settleSeconds)) {
      console.error(`Vault: restarting ${next.name}`);
      const path = `/api/v1/namespaces/${vaultNamespace}/pods/${next.name}`;
      await api.ask({ method: "DELETE", path });
      [hasRestarted, seconds, readySeconds] = [true, 0, 0];
    } else if (waiting.length > 0 && seconds >= timeoutSeconds) {
      throw new Error(
        `Vault: ${waiting.join(", ")} not ready after ${timeoutSeconds} s, so no other pod restarts. ` +
          `Fix: find the cause with 'kubectl -n ${vaultNamespace} describe pod ${waiting.join(" ")}' and docs/runbooks/vault.md, then run 'hybrid up' again`,
      );
    } else if (waiting.length > 0 && seconds % 20 === 19) {
      console.error(`Vault: waiting for ${waiting.join(", ")}`);
    }
    await sleep(1_000);
  }
}
