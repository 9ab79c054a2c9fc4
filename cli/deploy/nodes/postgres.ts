import { isReady } from "../../../components/kubernetes/readiness";
import { databaseLabel } from "../../../config/model/cluster/claimBackups";
import { type Json, type JsonObject, numberAt, objectAt, textAt } from "../../../config/base/json";
import { topologyOf } from "../../../config/model/nodes/topology";
import {
  annotationOf,
  isActive,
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
 * another standby has confirmed can then be lost. A cordon is enough to start such a switchover.
 */

const roleLabel = "cnpg.io/instanceRole";
/** Has the usual number of synchronous standbys while it is raised, so that a later run can restore it. */
const usualNumber = "hybrid.cluster/synchronous-number";

/** `<namespace>/<name>` of the CloudNativePG cluster of which a pod is an instance; otherwise undefined. */
const postgresClusterOf = (pod: Json): string | undefined =>
  labelOf(pod, roleLabel) === "" ? undefined : `${namespaceOf(pod)}/${labelOf(pod, databaseLabel)}`;

const isPrimary = (pod: Json): boolean => labelOf(pod, roleLabel) === "primary";

const standbysOf = (primary: Json, pods: readonly Json[]): readonly Json[] =>
  pods.filter(
    (pod) =>
      !isPrimary(pod) && isActive(pod) && postgresClusterOf(pod) === postgresClusterOf(primary),
  );

/** Whether a pod is a primary that becomes a standby before its node is drained. */
export const isMovablePrimary = (pod: Json, pods: readonly Json[]): boolean =>
  isPrimary(pod) && standbysOf(pod, pods).length > 0;

/** A cluster, by the pod that is its primary at the start. */
class PostgresCluster {
  readonly #path: string;

  public constructor(
    private readonly context: NodeContext,
    private readonly primary: Json,
  ) {
    this.#path = `/apis/postgresql.cnpg.io/v1/namespaces/${namespaceOf(primary)}/clusters/${labelOf(primary, databaseLabel)}`;
  }

  public read(): Promise<Json> {
    return this.context.cluster.ask({ method: "GET", path: this.#path });
  }

  public async patch(body: JsonObject, subresource = ""): Promise<void> {
    await this.context.cluster.patch(this.#path + subresource, body);
  }

  public setSynchronous(number: number, usual: string | null): Promise<void> {
    const metadata = { annotations: { [usualNumber]: usual } };
    return this.patch({ metadata, spec: { postgresql: { synchronous: { number } } } });
  }

  /** Waits until a query of the primary returns true. */
  public waitUntil(what: string, query: string, problem: string): Promise<void> {
    return waitForNodes(this.context, what, async () =>
      (await this.ask(query)) === "t" ? [] : [problem],
    );
  }

  /** @returns the last line, because kubectl can print warnings */
  public async ask(query: string): Promise<string> {
    const pod = ["-n", namespaceOf(this.primary), nameOf(this.primary), "-c", "postgres"];
    const output = await kubectl(this.context, ["exec", ...pod, "--", "psql", "-qAtc", query]);
    return output.trim().split("\n").at(-1) ?? "";
  }
}

/** The database of a tenant has one instance. */
const listPods = async ({ cluster }: NodeContext): Promise<readonly Json[]> =>
  (await cluster.list("/api/v1/pods")).filter((pod) => !isOfTenant(pod));

/** A standby on another node; of the core site if there is one, because commits are faster there. */
async function targetFor(context: NodeContext, primary: Json): Promise<string> {
  const { alwaysOn } = topologyOf(context.settings);
  const candidates = standbysOf(primary, await listPods(context)).filter(
    (pod) => nodeNameOf(pod) !== nodeNameOf(primary),
  );
  const target =
    candidates.find((pod) => alwaysOn.some(({ name }) => name === nodeNameOf(pod))) ??
    candidates[0];
  if (target !== undefined) return nameOf(target);
  throw new Error(`${qualifiedName(primary)}: has no standby on another node`);
}

/** Makes every commit wait for all standbys, and then promotes one. */
async function switchOver(context: NodeContext, primary: Json, standbys: number, usual: number) {
  const database = new PostgresCluster(context, primary);
  const what = `the standbys of ${qualifiedName(primary)}`;
  const allStandbys = (condition: string): string =>
    `SELECT count(*) = ${standbys} FROM pg_stat_replication WHERE usename = 'streaming_replica' AND state = 'streaming' AND ${condition}`;
  const catchUp = async (): Promise<void> => {
    const position = await database.ask("SELECT pg_current_wal_flush_lsn()");
    const query = allStandbys(`flush_lsn >= '${position}'`);
    await database.waitUntil(what, query, "one is absent or behind");
  };
  // Otherwise the next step would stop all writes.
  await catchUp();
  const target = await targetFor(context, primary);
  context.progress.say(
    `  moving the PostgreSQL primary from ${qualifiedName(primary)} to ${target} …`,
  );
  try {
    await database.setSynchronous(standbys, String(usual));
    const isRaised = `SELECT current_setting('synchronous_standby_names') ~ '^(ANY|FIRST) ${standbys} '`;
    await database.waitUntil(what, isRaised, "not all are synchronous yet");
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
      const current = textAt(await database.read(), "status", "currentPrimary");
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
      (one) => qualifiedName(one) === qualifiedName(primary),
    );
    return pod !== undefined && !isPrimary(pod) && isReady(pod) ? [] : ["it is no ready standby"];
  });
}

/** Moves each synchronously replicated PostgreSQL primary off a node, without the loss of a commit. */
export async function movePrimaries(context: NodeContext, nodeName: string): Promise<void> {
  for (const primary of (await listPods(context)).filter(isPrimary).filter(isActive)) {
    const database = new PostgresCluster(context, primary);
    const object = await database.read();
    const synchronous = objectAt(object, "spec", "postgresql", "synchronous");
    if (!("number" in synchronous)) continue;
    const left = annotationOf(object, usualNumber);
    const usual = left === "" ? numberAt(synchronous, "number") : Number(left);
    // A killed run has left it raised. The drain of a standby would stop all writes.
    if (left !== "") await database.setSynchronous(usual, null);
    if (nodeNameOf(primary) !== nodeName) continue;
    await switchOver(context, primary, numberAt(object, "spec", "instances") - 1, usual);
  }
}
