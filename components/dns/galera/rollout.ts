import { setTimeout as sleep } from "node:timers/promises";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { report } from "../../run/hooks";
import type { Connection } from "../../kubernetes/connection";
import { containerStatuses, ImagePulls } from "../../kubernetes/imagePulls";
import { isReady } from "../../kubernetes/readiness";
import { statefulSetPods } from "../../kubernetes/statefulSets";
import { configHashKey } from "../../workloads/configHash";
import { dnsNamespace, galeraLabels, galeraName } from "../names";

/** The three Galera nodes join one after the other. Each may need a full state transfer. */
export const rolloutMinutes = 60;

/** Never true while MariaDB runs: a pod that is not ready may send or receive a state transfer, or answer reads. */
function cannotStart(pod: Json | undefined): boolean {
  const statuses = containerStatuses(pod);
  const hasFailed = (status: Json): boolean =>
    /Err|BackOff|Invalid/.test(textAt(status, "state", "waiting", "reason")) ||
    numberAt(status, "state", "terminated", "exitCode") > 0;
  if (statuses.some((one) => one["name"] === "mariadb" && valueAt(one, "state", "running"))) {
    return false;
  }
  const conditions = objectsAt(pod, "status", "conditions");
  return statuses.some(hasFailed) || conditions.some(({ reason }) => reason === "Unschedulable");
}

/**
 * Waits until every Galera pod is ready with the template of this digest. mariadb-operator replaces pods only while all
 * are ready, so this function deletes the outdated ones that cannot start.
 *
 * @throws Error for an image that does not exist, and after `rolloutMinutes`
 */
export async function rollOutGalera(api: Pick<Connection, "ask">, digest: string): Promise<void> {
  const pulls = new ImagePulls();
  let wrongImage: string | undefined;
  /** @returns what is still missing */
  const advance = async (): Promise<string> => {
    const { set, members = [] } =
      (await statefulSetPods(api, dnsNamespace, galeraName, galeraLabels)) ?? {};
    const template = textAt(set, "spec", "template", "metadata", "annotations", configHashKey);
    if (template !== digest || members.length === 0) return "mariadb-operator";
    for (const { name, pod, isOutdated } of members) {
      if (!isOutdated && pod) wrongImage ??= pulls.observe([pod])[0];
      if (!isOutdated || !cannotStart(pod)) continue;
      report(`Galera: deleting ${name}, which is outdated and cannot start`);
      // The API server refuses if the pod has started meanwhile.
      const preconditions = { resourceVersion: textAt(pod, "metadata", "resourceVersion") };
      const path = `/api/v1/namespaces/${dnsNamespace}/pods/${name}`;
      await api.ask({ method: "DELETE", path, body: { preconditions } });
    }
    const unready = members.filter(({ pod }) => !isReady(pod));
    const pending = unready.length > 0 ? unready : members.filter(({ isOutdated }) => isOutdated);
    return pending.map(({ name }) => name).join(", ");
  };
  const start = Date.now();
  for (let reported = ""; ;) {
    // The API server may be down for a while.
    const pending = await advance().catch(messageOf);
    if (pending === "") return;
    if (wrongImage !== undefined) {
      throw new Error(
        `Galera: the registry does not serve an image, got "${wrongImage}". Fix: correct dns.versions.mariaDb, and run 'hybrid up' again`,
      );
    }
    if (Date.now() - start >= rolloutMinutes * 60_000) {
      throw new Error(
        `Galera: still waiting for ${pending} after ${rolloutMinutes} minutes. ` +
          `Fix: find the cause with 'kubectl -n ${dnsNamespace} describe pod ${galeraName}' and docs/runbooks/dns-database.md, then run 'hybrid up' again`,
      );
    }
    if (pending !== reported) report(`Galera: waiting for ${pending}`);
    reported = pending;
    await sleep(1_000);
  }
}
