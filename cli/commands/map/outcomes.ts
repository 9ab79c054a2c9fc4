import type { Failure, FailureImpact } from "../../../config/model/cluster/failureImpact";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { App } from "../../../platform/apps/model/apps";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { valueAt } from "../../../base/values";
import type { Settings } from "../../../config/sections/settings";
import { appDatabase, sharedCluster } from "../../../platform/features/postgres/databases";
import {
  type ClusterMap,
  databaseTitle,
  type MapPod,
  type MapWorkload,
  podsOn,
  quorumServices,
  requestedMiB,
} from "./model";
import { runningApps } from "./plannedPlacement";

/** `moves`: it is down until Kubernetes has started it on another node. */
export type WorkloadState = "up" | "degraded" | "moves" | "down";

export interface WorkloadOutcome {
  readonly state: WorkloadState;
  readonly reason: string;
  /** The count with which `reason` begins, if the table of failures shows it in place of the state. */
  readonly count?: { readonly some: number; readonly all: number; readonly are: string };
  /** With `moves`: a node that has room for it. */
  readonly target?: string;
  /** With `degraded`: it runs, but a workload that it needs does not. */
  readonly lacksDependency?: true;
}

const up: WorkloadOutcome = { state: "up", reason: "" };
const down = (reason: string): WorkloadOutcome => ({ state: "down", reason });

/** A failure, and what is left of the cluster. */
interface Situation {
  readonly settings: Settings;
  readonly apps: readonly App[];
  readonly failedNodes: readonly string[];
  readonly isSiteLinkDown: boolean;
  readonly impact: FailureImpact;
}

/** The memory that is not requested, by node. A pod that moves takes its share. */
type FreeMiB = Map<string, number>;

const appOf = ({ apps }: Situation, workload: MapWorkload): App | undefined =>
  apps.find(({ name }) => name === workload.app);

/** Whether one of these nodes reaches the target. */
function reaches(
  { settings, failedNodes, isSiteLinkDown }: Situation,
  sources: readonly string[],
  target: string,
): boolean {
  if (failedNodes.includes(target)) return false;
  if (!isSiteLinkDown) return sources.length > 0;
  const siteOf = (node: string) => allNodes(settings).find(({ name }) => name === node)?.site;
  return sources.some((source) => siteOf(source) === siteOf(target));
}

/** The nodes that pass requests to a workload. Undefined if it has no host name. */
function entryNodesOf(situation: Situation, workload: MapWorkload): readonly string[] | undefined {
  const { ingressOn, homeIngressOn } = situation.impact;
  const isModelServer = workload.section === "inference" && workload.kind === "service";
  if (isModelServer) return ingressOn;
  const app = appOf(situation, workload);
  if (app === undefined || app.hostnames.length === 0) return undefined;
  return isHomeOnly(app) ? homeIngressOn : ingressOn;
}

/** Whether clients reach a workload on one of these nodes. One without a host name has no such clients. */
function isReachable(
  situation: Situation,
  workload: MapWorkload,
  nodes: readonly string[],
): boolean {
  const entryNodes = entryNodesOf(situation, workload);
  if (entryNodes === undefined) return true;
  return nodes.some((node) => reaches(situation, entryNodes, node));
}

/** Whether a workload works only with a majority of its pods. */
function needsQuorum({ vault }: Settings, { name, section }: MapWorkload): boolean {
  if (section === "dns") return name === quorumServices.dns;
  if (section === "postgres") return name === databaseTitle(sharedCluster);
  const isVault = section === "vault" && name === quorumServices.vault;
  return isVault && vault.storage.backend === "raft";
}

/** Starts the pod of a failed node on another node, if Kubernetes can. */
function replacePod(
  { failedNodes, impact }: Situation,
  { movesTo, hasVolume, requestMiB }: MapPod,
  freeMiB: FreeMiB,
): WorkloadOutcome {
  if (hasVolume) return down("volume attached to a failed node");
  if (movesTo.every((node) => failedNodes.includes(node))) return down("no other node fits");
  if (!impact.etcdHasQuorum) return down("no restart without the Kubernetes API");
  for (const target of movesTo) {
    const free = freeMiB.get(target);
    if (free === undefined || free < requestMiB) continue;
    freeMiB.set(target, free - requestMiB);
    return { state: "moves", reason: "on another node, after 5 minutes", target };
  }
  return down("no other node has enough memory");
}

/** Of a workload that keeps pods. @param running the node of each of them */
function runningOutcome(
  situation: Situation,
  workload: MapWorkload,
  running: readonly string[],
): WorkloadOutcome {
  const { settings, impact } = situation;
  const isQuorumService = needsQuorum(settings, workload);
  if (isQuorumService && !impact.databaseIsWritable) return down("no quorum");
  if (!isReachable(situation, workload, running))
    return down("running, but unreachable for clients");

  const all = workload.pods.length;
  const serving = isQuorumService
    ? Math.min(running.length, impact.databaseMembers)
    : running.length;
  if (serving === all) return up;
  const count = { some: serving, all, are: "up" };
  return { state: "degraded", reason: `${serving} of ${all} pods up`, count };
}

/** What happens to the pods of a workload, whatever happens to the workloads that it needs. */
function ownOutcome(
  situation: Situation,
  workload: MapWorkload,
  freeMiB: FreeMiB,
): WorkloadOutcome {
  const { failedNodes } = situation;
  const { pods, isPerNode } = workload;
  const running = pods
    .filter(({ isReady }) => isReady)
    .flatMap(({ node }) => node ?? [])
    .filter((node) => !failedNodes.includes(node));
  const [lostPod] = failedNodes.flatMap((node) => podsOn(workload, node));
  // A pod that serves only its own node is not missed when that node fails.
  if (isPerNode && (lostPod !== undefined || running.length === pods.length)) return up;
  if (running.length > 0) return runningOutcome(situation, workload, running);
  if (lostPod === undefined) return down("no pod is ready");
  return replacePod(situation, lostPod, freeMiB);
}

/** Whether an application cannot work fully without a workload. */
function dependsOn(app: App, workload: MapWorkload): boolean {
  const isCalled = app.calls.some((called) => called === workload.app);
  const database = appDatabase(app);
  const isItsDatabase = database !== undefined && workload.name === databaseTitle(database.cluster);
  const isLoginServer = workload.section === "login" && workload.name.endsWith("-server");
  const usesLogin = Boolean(valueAt(app, "login"));
  return isCalled || isItsDatabase || (isLoginServer && usesLogin);
}

const nodesOf = ({ pods }: MapWorkload): readonly string[] =>
  pods.flatMap(({ node }) => node ?? []);

/** Whether the lost link between the sites separates a client from all pods of a server. */
function isCutOff(situation: Situation, client: MapWorkload, server: MapWorkload): boolean {
  if (!situation.isSiteLinkDown) return false;
  return !nodesOf(server).some((node) => reaches(situation, nodesOf(client), node));
}

interface Judged {
  readonly workload: MapWorkload;
  readonly outcome: WorkloadOutcome;
}

/** An application that runs is degraded if it lacks a workload that it needs. */
function withDependencies(
  situation: Situation,
  { workload, outcome }: Judged,
  all: readonly Judged[],
): WorkloadOutcome {
  const app = appOf(situation, workload);
  const runs = outcome.state === "up" || outcome.state === "degraded";
  if (app === undefined || !runs) return outcome;
  const missing = all
    .filter((server) => dependsOn(app, server.workload))
    .find(
      (server) => server.outcome.state === "down" || isCutOff(situation, workload, server.workload),
    );
  if (missing === undefined) return outcome;
  const reason = `cannot reach ${missing.workload.name}`;
  return { state: "degraded", reason, lacksDependency: true };
}

/** What a failure does to each workload of the map, in their order. */
export function outcomesOf(
  { settings, nodes, workloads }: ClusterMap,
  failure: Failure,
  impact: FailureImpact,
): readonly WorkloadOutcome[] {
  const situation: Situation = {
    settings,
    apps: runningApps(settings),
    failedNodes: failure.nodes ?? [],
    isSiteLinkDown: failure.siteLink ?? false,
    impact,
  };
  const freeMiB: FreeMiB = new Map(
    nodes
      .filter(({ name }) => reaches(situation, impact.writableOn, name))
      .map(({ name, capacityMiB }) => [name, capacityMiB - requestedMiB(workloads, name)]),
  );
  const all = workloads.map((workload) => ({
    workload,
    outcome: ownOutcome(situation, workload, freeMiB),
  }));
  return all.map((judged) => withDependencies(situation, judged, all));
}
