import { textAt } from "../../../base/json";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { RestoreJournal } from "../../backups/loss/journal";
import { type Hold, type Recovery, RestoreRecord } from "../../backups/loss/record";
import { liveStorage } from "../../backups/recovery/storage";
import { NotYet, WaitTimeoutError } from "../../base/wait";
import type { NodeContext } from "../../deploy/nodes/context";
import { rebootNodes } from "../../deploy/nodes/preparation";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { outputsOf } from "../../stack/state/resources";
import { nodesOf, type RestoreRun } from "./context";
import { nodeHolds } from "./holds";
import {
  describeSilent,
  indispensableNodes,
  registeredNodes,
  type SilentNode,
  unreachableOf,
} from "./silentNodes";

/* The nodes that keep their machines. */

/** After a boot, the Talos API of a worker starts only when it reaches a control plane. */
const answerSeconds = 180;

const namesOf = (nodes: readonly DeployedNode[]): readonly string[] =>
  nodes.map(({ name }) => name);

/** Repeats a look until it finds no node, or the time is over. @returns the nodes of the last look */
async function awaitNone(
  { wait }: NodeContext,
  look: () => Promise<readonly DeployedNode[]>,
  options: { readonly what: string; readonly seconds: number },
): Promise<readonly DeployedNode[]> {
  const untilNone = async (): Promise<NotYet | undefined> => {
    const left = await look();
    return left.length > 0 ? new NotYet(namesOf(left).join(", ")) : undefined;
  };
  try {
    await wait.until(untilNone, { ...options, pollSeconds: 2 });
    return [];
  } catch (error) {
    if (error instanceof WaitTimeoutError) return look();
    throw error;
  }
}

export class Survivors {
  /** @param context of the state before the restore has created machines */
  private constructor(
    public readonly context: NodeContext,
    public readonly nodes: readonly DeployedNode[],
    private silent: readonly DeployedNode[],
  ) {}

  /** Undefined if there is none. After `hybrid destroy` and in a move, all machines are new. */
  public static async find(
    run: RestoreRun,
    { isNewCluster, lostNodes }: RestoreJournal,
  ): Promise<Survivors | undefined> {
    const names = allNodes(run.settings)
      .map(({ name }) => name)
      .filter((name) => !lostNodes.includes(name));
    if (names.length === 0 || (isNewCluster && lostNodes.length === 0)) return undefined;
    const deployed = (await run.pulumi.state()).deployment.resources
      .filter(({ type }) => type === resourceType.talosNode)
      .map((node) => textAt(outputsOf(node), "hostname"));
    if (!deployed.some((name) => names.includes(name))) return undefined;
    const context = await nodesOf(run);
    const nodes = context.nodes.filter(({ name }) => names.includes(name));
    return new Survivors(context, nodes, await unreachableOf(context, nodes));
  }

  /** The names of those whose Talos API has not responded. */
  public get unreachable(): readonly string[] {
    return namesOf(this.silent);
  }

  /** @param hasCluster whether the API of the cluster runs */
  public describe(hasCluster: boolean): Promise<readonly SilentNode[]> {
    return describeSilent(this.context, this.silent, hasCluster);
  }

  /** For a cluster that runs: the silent ones, and those that still run the pods of a former cluster. */
  public async absent(): Promise<readonly SilentNode[]> {
    const { context } = this;
    return describeSilent(context, [...this.silent, ...(await this.#unregistered(context))], true);
  }

  /**
   * Brings them into the cluster, once that has its control planes.
   *
   * @param configure sends the machine configs to all but the `unreachable` ones
   * @returns those that the restore must do without
   * @throws Error if no application can start without them
   */
  public async rejoin(
    context: NodeContext,
    configure: () => Promise<unknown>,
  ): Promise<readonly SilentNode[]> {
    const before = this.silent.length;
    await this.#awaitAnswers(context);
    if (this.silent.length < before) await configure();
    const missing = await describeSilent(context, await this.#restart(context), true);
    const silent = [
      ...(await describeSilent(context, this.silent, true)),
      ...missing.map((survivor) => ({ ...survivor, wasRestarted: true })),
    ];
    const problems = indispensableNodes(
      context,
      silent.filter(({ hasJoined }) => !hasJoined),
    );
    if (problems.length > 0) throw new Error(problems.join("\n"));
    return silent;
  }

  /** Gives the nodes that may only have lacked a control plane the time to respond. */
  async #awaitAnswers(context: NodeContext): Promise<void> {
    const settled = (await describeSilent(context, this.silent, true))
      .filter(({ isOff, hasJoined }) => isOff || hasJoined)
      .map(({ node }) => node.name);
    const awaited = this.silent.filter(({ name }) => !settled.includes(name));
    await awaitNone(context, () => unreachableOf(context, awaited), {
      what: "the Talos API of the surviving nodes",
      seconds: Math.min(answerSeconds, context.settings.cluster.gate.timeoutSeconds),
    });
    this.silent = await unreachableOf(context, this.silent);
  }

  /** Of the workers that respond. */
  async #unregistered(context: NodeContext): Promise<readonly DeployedNode[]> {
    const workers = this.nodes.filter(
      (node) => node.role === "worker" && !this.silent.includes(node),
    );
    const registered = workers.length > 0 ? await registeredNodes(context) : [];
    return workers.filter(({ name }) => !registered.includes(name));
  }

  /** A kubelet registers only at its start. @returns the nodes that have not come back */
  async #restart(context: NodeContext): Promise<readonly DeployedNode[]> {
    const due = await this.#unregistered(context);
    if (due.length === 0) return [];
    for (const { name } of due)
      context.progress.say(`restarting ${name}, which joins the new cluster`);
    await rebootNodes(context, due, "recovery");
    return awaitNone(context, () => this.#unregistered(context), {
      what: "the surviving nodes to join",
      seconds: context.settings.cluster.gate.timeoutSeconds,
    });
  }
}

/** @param hasCluster whether the API of the cluster runs */
export async function holdsOfSilent(
  context: NodeContext,
  recovery: Recovery,
  silent: readonly SilentNode[],
  hasCluster: boolean,
): Promise<readonly Hold[]> {
  const facts = { recovery, pending: recovery, silent, claims: [], volumes: [] };
  if (silent.length === 0 || !hasCluster) return nodeHolds(context, facts);
  const { cluster } = context;
  const record = await RestoreRecord.read(cluster);
  return nodeHolds(context, {
    ...facts,
    pending: record?.recovery.id === recovery.id ? record : recovery,
    claims: (await liveStorage(cluster)).claims,
    volumes: await cluster.list("/api/v1/persistentvolumes"),
  });
}
