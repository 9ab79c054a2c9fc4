import { isReady } from "../../../components/shared/kubernetes/readiness";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { type JsonObject, objectAt } from "../../../base/json";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { topologyOf } from "../../../config/model/nodes/topology";
import { NotYet, mayPass } from "../../base/wait";
import {
  annotationOf,
  isActive,
  isCordoned,
  isOfTenant,
  labelOf,
  nameOf,
  namespaceOf,
  nodeNameOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import type { NodeContext } from "./context";
import { afterRestart, waitForNodes } from "./health";
import { kubectl } from "./programs";

/*
 * CloudNativePG selects the target of a switchover while the primary still accepts writes. A commit that only
 * another standby has confirmed can then be lost. A cordon is enough to start such a switchover, but only to a
 * standby whose node has none. A failover loses no commit. Admission refuses that switchover for the shared cluster, but
 * not for an owner's own, and a restored etcd can lack the policy.
 */

const roleLabel = "cnpg.io/instanceRole";
/** Has the usual number of synchronous standbys while it is raised, so that a later run can restore it. */
const usualNumber = "hybrid.cluster/synchronous-number";

/** `<namespace>/<name>` of the CloudNativePG cluster of which a pod is an instance; otherwise undefined. */
const postgresClusterOf = (pod: Pod): string | undefined =>
  labelOf(pod, roleLabel) === "" ? undefined : `${namespaceOf(pod)}/${labelOf(pod, databaseLabel)}`;

const isPrimary = (pod: Pod): boolean => labelOf(pod, roleLabel) === "primary";

const standbysOf = (primary: Pod, pods: readonly Pod[]): readonly Pod[] =>
  pods.filter(
    (pod) =>
      !isPrimary(pod) && isActive(pod) && postgresClusterOf(pod) === postgresClusterOf(primary),
  );

/** Whether a pod is a primary that becomes a standby before its node is drained. */
export const isMovablePrimary = (pod: Pod, pods: readonly Pod[]): boolean =>
  isPrimary(pod) && standbysOf(pod, pods).length > 0;

/** The running instances of a CloudNativePG cluster. */
export interface Instances {
  /** `<namespace>/<name>` of the cluster. */
  readonly name: string;
  /** Undefined during a failover. */
  readonly primary: Pod | undefined;
  readonly standbys: readonly Pod[];
}

type Reader = Pick<NodeContext, "cluster">;

/** The database of a tenant has one instance. */
const listPods = async ({ cluster }: Reader): Promise<readonly Pod[]> =>
  (await cluster.list("/api/v1/pods")).filter((pod) => !isOfTenant(pod));

export async function listInstances(context: Reader): Promise<readonly Instances[]> {
  const pods = (await listPods(context)).filter(isActive);
  const names = new Set(pods.flatMap((pod) => postgresClusterOf(pod) ?? []));
  return [...names].map((name) => {
    const own = pods.filter((pod) => postgresClusterOf(pod) === name);
    return { name, primary: own.find(isPrimary), standbys: own.filter((pod) => !isPrimary(pod)) };
  });
}

const clusterPath = (pod: Pod): string =>
  `/apis/postgresql.cnpg.io/v1/namespaces/${namespaceOf(pod)}/clusters/${labelOf(pod, databaseLabel)}`;

const readCluster = async ({ cluster }: Reader, pod: Pod): Promise<PostgresCluster> =>
  objectAt(await cluster.ask({ method: "GET", path: clusterPath(pod) }));

/** How many standbys confirm a commit; undefined without synchronous replication. */
const synchronousNumberOf = (database: PostgresCluster): number | undefined =>
  database.spec?.postgresql?.synchronous?.number;

/** The standby that can take over, or why none can. */
export type Successor = { readonly standby: Pod } | { readonly obstacle: string };

/** A standby whose node stays and has no cordon; of the core site if there is one, because commits are faster there. */
export async function standbyOutside(
  { cluster, settings }: Pick<NodeContext, "cluster" | "settings">,
  standbys: readonly Pod[],
  nodeNames: readonly string[],
): Promise<Successor> {
  const cordoned = (await cluster.list("/api/v1/nodes")).filter(isCordoned).map(nameOf);
  const excluded = new Set(["", ...nodeNames, ...cordoned]);
  const candidates = standbys.filter((pod) => !excluded.has(nodeNameOf(pod)));
  const { alwaysOn } = topologyOf(settings);
  const standby =
    candidates.find((pod) => alwaysOn.some(({ name }) => name === nodeNameOf(pod))) ??
    candidates[0];
  return standby === undefined ? { obstacle: "no other node has a standby" } : { standby };
}

/** Who takes over from a primary that must leave these nodes now. It only reads. */
export async function successorOf(
  context: Pick<NodeContext, "cluster" | "settings">,
  primary: Pod,
  standbys: readonly Pod[],
  nodeNames: readonly string[],
): Promise<Successor> {
  const database = await readCluster(context, primary);
  if (synchronousNumberOf(database) === undefined)
    return { obstacle: "it has no synchronous standby" };
  const unready = [primary, ...standbys].find((pod) => !isReady(pod));
  if (unready !== undefined) return { obstacle: `${nameOf(unready)} is not ready` };
  if (standbys.length + 1 < (database.spec?.instances ?? 0))
    return { obstacle: "a standby is absent" };
  return standbyOutside(context, standbys, nodeNames);
}

/** A cluster, by the pod that is its primary at the start. */
class DatabaseCluster {
  public constructor(
    private readonly context: NodeContext,
    private readonly primary: Pod,
  ) {}

  public read(): Promise<PostgresCluster> {
    return readCluster(this.context, this.primary);
  }

  public async patch(body: JsonObject, subresource = ""): Promise<void> {
    await this.context.cluster.patch(clusterPath(this.primary) + subresource, body);
  }

  public setSynchronous(number: number, usual: string | null): Promise<void> {
    const metadata = { annotations: { [usualNumber]: usual } };
    return this.patch({ metadata, spec: { postgresql: { synchronous: { number } } } });
  }

  /** Waits until a query of the primary returns true. */
  public async waitUntil(query: string, problem: string, seconds: number): Promise<void> {
    const { settings, wait, interruption } = this.context;
    const look = async (): Promise<NotYet | undefined> =>
      (await this.ask(query)) === "t" ? undefined : new NotYet(problem);
    await wait.until(look, {
      what: `the standbys of ${qualifiedName(this.primary)}`,
      seconds,
      pollSeconds: settings.cluster.gate.pollSeconds,
      tolerates: mayPass,
    });
    interruption.throwIfAborted();
  }

  /** @returns the last line, because kubectl can print warnings */
  public async ask(query: string): Promise<string> {
    const pod = ["-n", namespaceOf(this.primary), nameOf(this.primary), "-c", "postgres"];
    const output = await kubectl(this.context, ["exec", ...pod, "--", "psql", "-qAtc", query]);
    return output.trim().split("\n").at(-1) ?? "";
  }
}

/**
 * Makes every commit wait for all standbys, and then promotes one.
 *
 * @param seconds how long a standby may take to catch up
 */
export async function switchOver(
  context: NodeContext,
  primary: Pod,
  standby: Pod,
  seconds: number,
): Promise<void> {
  const database = new DatabaseCluster(context, primary);
  const object = await database.read();
  const standbys = (object.spec?.instances ?? 0) - 1;
  const usual = synchronousNumberOf(object) ?? 0;
  const target = nameOf(standby);
  const allStandbys = (condition: string): string =>
    `SELECT count(*) = ${standbys} FROM pg_stat_replication WHERE usename = 'streaming_replica' AND state = 'streaming' AND ${condition}`;
  const catchUp = async (): Promise<void> => {
    const position = await database.ask("SELECT pg_current_wal_flush_lsn()");
    const query = allStandbys(`flush_lsn >= '${position}'`);
    await database.waitUntil(query, "one is absent or behind", seconds);
  };
  // Otherwise the next step would stop all writes.
  await catchUp();
  context.progress.say(
    `  moving the PostgreSQL primary from ${qualifiedName(primary)} to ${target} …`,
  );
  try {
    await database.setSynchronous(standbys, String(usual));
    const isRaised = `SELECT current_setting('synchronous_standby_names') ~ '^(ANY|FIRST) ${standbys} '`;
    await database.waitUntil(isRaised, "not all are synchronous yet", seconds);
    await catchUp();
    const status = {
      targetPrimary: target,
      // The operator expects microseconds.
      targetPrimaryTimestamp: new Date().toISOString().replace("Z", "000Z"),
      phase: "Switchover in progress",
      phaseReason: `Switching over to ${target}`,
    };
    await database.patch({ status }, "/status");
    const isPromoted = async (): Promise<readonly string[]> => {
      const current = (await database.read()).status?.currentPrimary ?? "";
      return current === nameOf(primary) ? [`${current} is still the primary`] : [];
    };
    // The number must stay raised until the primary has stopped, also after Ctrl-C or a refused request.
    await waitForNodes(context, `the promotion of ${target}`, isPromoted, {
      ...afterRestart,
      signal: null,
    });
  } finally {
    await database.setSynchronous(usual, null);
  }
  await waitForNodes(context, `${qualifiedName(primary)} to follow ${target}`, async () => {
    const pod = (await listPods(context)).find(
      (candidate) => qualifiedName(candidate) === qualifiedName(primary),
    );
    return pod !== undefined && !isPrimary(pod) && isReady(pod) ? [] : ["it is no ready standby"];
  });
}

/** A killed run has left the number raised. The stop of a standby would stop all writes. */
export async function restoreSynchronousNumber(context: NodeContext, primary: Pod): Promise<void> {
  const database = new DatabaseCluster(context, primary);
  const usual = annotationOf(await database.read(), usualNumber);
  if (usual !== "") await database.setSynchronous(Number(usual), null);
}

/** Whether a commit of this primary waits for a standby. */
export const isSynchronous = async (context: Reader, primary: Pod): Promise<boolean> =>
  synchronousNumberOf(await readCluster(context, primary)) !== undefined;
