import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import {
  appLabel,
  isAmong,
  lossLines,
  requireConfirmedDumps,
  type Restarts,
  type RunningDatabase,
  runningDatabasesIn,
} from "../../../platform/apps/deployed/lostDatabases";
import type { StackContext } from "../context";
import type { Cluster } from "./cluster";
import { namespaceOf } from "./objects";

/* What a command does before it ends pods: the data of a database that is on no volume ends with its pod. */

type Context = Pick<StackContext, "cluster" | "stack">;

/** The role of an application's owner can list only the pods of its namespace. */
function podPathsOf(restarts: Restarts | undefined): readonly string[] {
  if (restarts === undefined || (restarts.nodes ?? []).length > 0) return ["/api/v1/pods"];
  return (restarts.apps ?? []).map((app) => `/api/v1/namespaces/${app}/pods`);
}

/** @param restarts by default, the whole cluster */
export async function findLostDatabases(
  cluster: Cluster,
  restarts?: Restarts,
): Promise<readonly RunningDatabase[]> {
  const found: RunningDatabase[] = [];
  for (const path of podPathsOf(restarts)) {
    const pods: readonly Pod[] = await cluster.list(path, { labelSelector: appLabel });
    for (const pod of pods.filter((candidate) => runningDatabasesIn(candidate).length > 0)) {
      const configMaps = await cluster.list(`/api/v1/namespaces/${namespaceOf(pod)}/configmaps`);
      found.push(...runningDatabasesIn(pod, configMaps));
    }
  }
  return restarts === undefined ? found : found.filter(isAmong(restarts));
}

/** @throws FixableError unless the owner has confirmed a dump of each database that the restarts would lose */
export async function requireDumps(
  { cluster, stack }: Context,
  restarts: Restarts,
  actor: string,
): Promise<void> {
  requireConfirmedDumps(await findLostDatabases(cluster, restarts), actor, stack);
}

/** The lines that a restore or a repair prints instead. It never fails: that command reports a silent cluster itself. */
export const databaseRisks = async (
  { cluster, stack }: Context,
  restarts?: Restarts,
): Promise<readonly string[]> =>
  lossLines(await findLostDatabases(cluster, restarts).catch(() => []), stack);
