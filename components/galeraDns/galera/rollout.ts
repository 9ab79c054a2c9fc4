import { FixableError } from "../../../base/fixableError";
import type { ContainerStatus, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { fullReason, NotYet, poll } from "../../../base/wait";
import { report } from "../../shared/run/hooks";
import type { Connection } from "../../shared/kubernetes/connection";
import { containerStatuses, ImagePulls } from "../../shared/kubernetes/imagePulls";
import { isReady } from "../../shared/kubernetes/readiness";
import { statefulSetPods } from "../../shared/kubernetes/statefulSets";
import { configHashKey } from "../../shared/workloads/configHash";
import { dnsNamespace, galeraLabels, galeraName } from "../names";

type Api = Pick<Connection, "ask">;

/** The three Galera nodes join one after the other. Each may need a full state transfer. */
export const rolloutMinutes = 60;

/** Such as `ErrImagePull`, `CrashLoopBackOff` and `InvalidImageName`. */
const failedStart = /Err|BackOff|Invalid/;

const hasFailed = ({ state }: ContainerStatus): boolean =>
  failedStart.test(state?.waiting?.reason ?? "") || (state?.terminated?.exitCode ?? 0) > 0;

/** Never true while MariaDB runs: a pod that is not ready may send or receive a state transfer, or answer reads. */
function cannotStart(pod: Pod): boolean {
  const statuses = containerStatuses(pod);
  if (statuses.some(({ name, state }) => name === "mariadb" && state?.running)) return false;
  const conditions = pod.status?.conditions ?? [];
  return statuses.some(hasFailed) || conditions.some(({ reason }) => reason === "Unschedulable");
}

async function deleteStuckPod(api: Api, name: string, pod: Pod): Promise<void> {
  report(`Galera: deleting ${name}, which is outdated and cannot start`);
  // The API server refuses if the pod has started meanwhile, or was replaced.
  const preconditions = { resourceVersion: pod.metadata?.resourceVersion ?? "" };
  const path = `/api/v1/namespaces/${dnsNamespace}/pods/${name}`;
  await api.ask({ method: "DELETE", path, body: { preconditions } });
}

/**
 * Waits until every Galera pod is ready with the template of this digest. mariadb-operator replaces pods only while all
 * are ready, so this function deletes the outdated ones that cannot start.
 *
 * @throws Error for an image that does not exist, and after `rolloutMinutes`
 */
export async function rollOutGalera(api: Api, digest: string): Promise<void> {
  const pulls = new ImagePulls();
  const advance = async (): Promise<NotYet | { readonly wrongImage?: string }> => {
    const { set, members = [] } =
      (await statefulSetPods(api, dnsNamespace, galeraName, galeraLabels)) ?? {};
    const templateDigest = set?.spec?.template?.metadata?.annotations?.[configHashKey];
    if (templateDigest !== digest || members.length === 0) return new NotYet("mariadb-operator");

    let wrongImage: string | undefined;
    for (const { name, pod, isOutdated } of members) {
      if (pod === undefined) continue;
      if (!isOutdated) wrongImage ??= pulls.observe([pod])[0];
      else if (cannotStart(pod)) await deleteStuckPod(api, name, pod);
    }
    const unready = members.filter(({ pod }) => !isReady(pod));
    const pending = unready.length > 0 ? unready : members.filter(({ isOutdated }) => isOutdated);
    if (pending.length === 0) return {};
    if (wrongImage !== undefined) return { wrongImage };
    return new NotYet(pending.map(({ name }) => name).join(", "));
  };

  let reported = "";
  const { wrongImage } = await poll(advance, {
    seconds: rolloutMinutes * 60,
    pollSeconds: 1,
    // The API server may be down for a while.
    tolerates: () => true,
    onPending: (pending) => {
      const reason = fullReason(pending);
      if (reason !== reported) report(`Galera: waiting for ${reason}`);
      reported = reason;
    },
    onTimeout: (pending) => {
      throw new FixableError(
        `Galera: still waiting for ${fullReason(pending)} after ${rolloutMinutes} minutes`,
        `find the cause with 'kubectl -n ${dnsNamespace} describe pod ${galeraName}' and docs/runbooks/dns-database.md, then run 'hybrid up' again`,
      );
    },
  });
  if (wrongImage === undefined) return;
  throw new FixableError(
    `Galera: the registry does not serve an image, got "${wrongImage}"`,
    "correct dns.versions.mariaDb, and run 'hybrid up' again",
  );
}
