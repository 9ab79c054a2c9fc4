import { clusterStatus } from "../../../components/talosNode/gate/clusterStatus";
import { resourceNameOf } from "../../stack/cluster/fromState";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { awaitControlPlanes } from "../../../components/talosNode/gate/controlPlaneGate";
import type { GatePhase } from "../../../components/talosNode/gate/gateRequest";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Node, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { shellWord } from "../../../base/shell";
import { deviceDomain } from "../../../config/model/nodes/labels";
import { NotYet, type WaitOptions } from "../../base/wait";
import {
  conditionOf,
  findNamed,
  isActive,
  isCordoned,
  isOfJob,
  isOfTenant,
  qualifiedName,
} from "../../stack/cluster/objects";
import type { NodeContext } from "./context";

/** Problems of etcd and of the API servers, except for those of one node. */
async function controlPlaneProblems(
  context: NodeContext,
  except?: string,
): Promise<readonly string[]> {
  const { controlPlanes, membersUnknown } = await clusterStatus(
    context.controlPlanes,
    context.clients,
  );
  if (membersUnknown !== undefined) return [`the etcd members are unknown (${membersUnknown})`];
  return controlPlanes.flatMap(({ name, ready, detail, member }) => {
    if (name === except) return [];
    if (member === undefined) return [`control plane ${name} is not an etcd member`];
    return ready ? [] : [`control plane ${name} is not ready (${detail})`];
  });
}

/** The named nodes that are missing, not ready or cordoned. */
export const nodeProblems = (names: readonly string[], nodes: readonly Node[]): readonly string[] =>
  names.flatMap((name) => {
    const node = findNamed(nodes, name);
    if (node === undefined) return [`node ${name} has not joined`];
    if (!isReady(node)) return [`node ${name} is not ready`];
    return isCordoned(node) ? [`node ${name} is cordoned`] : [];
  });

function waitsForGraphics(pod: Pod): boolean {
  const message = conditionOf(pod, "PodScheduled")?.message ?? "";
  return message.includes(`${deviceDomain}/graphics`);
}

const lacksRoom = (pod: Pod): boolean =>
  /Insufficient (memory|cpu)/.test(conditionOf(pod, "PodScheduled")?.message ?? "");

/** Pods that are not ready, except for those of Jobs and of tenants, and those whose driver an upgrade may install. */
export const podProblems = (pods: readonly Pod[]): readonly string[] =>
  pods
    .filter((pod) => isActive(pod) && !isOfJob(pod) && !isOfTenant(pod) && !isReady(pod))
    .filter((pod) => !waitsForGraphics(pod))
    .map((pod) => `pod ${qualifiedName(pod)} is not ready`);

/**
 * Why the cluster is not healthy; empty if it is.
 *
 * @param except a node under maintenance. Pods are not checked then, because some wait for it.
 */
export async function healthProblems(
  context: NodeContext,
  except?: string,
): Promise<readonly string[]> {
  const names = allNodes(context.settings)
    .map(({ name }) => name)
    .filter((name) => name !== except);
  const ofPods = (pods: readonly Pod[]): readonly string[] =>
    podProblems(context.resizesVm ? pods.filter((pod) => !lacksRoom(pod)) : pods);
  const problems = await Promise.all([
    controlPlaneProblems(context, except),
    context.cluster.list("/api/v1/nodes").then((nodes) => nodeProblems(names, nodes), messageOf),
    except === undefined ? context.cluster.list("/api/v1/pods").then(ofPods, messageOf) : [],
  ]);
  return [...new Set(problems.flat())];
}

const isRefusal = (error: unknown): boolean =>
  error instanceof ApiError && [401, 403].includes(error.status);

/** An API server that has just started can refuse requests, until its clock is set and its caches are filled. */
export const afterRestart = { tolerates: (): boolean => true } as const;

/**
 * Waits until `problems` returns none. An error counts as a problem, unless the API server refuses the request.
 *
 * @throws WaitTimeoutError with the last problems, after `cluster.gate.timeoutSeconds`
 */
export async function waitForNodes(
  { settings, wait, interruption }: Pick<NodeContext, "settings" | "wait" | "interruption">,
  what: string,
  problems: () => Promise<readonly string[]>,
  options: Pick<WaitOptions, "tolerates" | "signal"> = {},
): Promise<void> {
  const { timeoutSeconds: seconds, pollSeconds } = settings.cluster.gate;
  const look = async (): Promise<NotYet | undefined> => {
    const found = (await problems()).join("; ");
    return found === "" ? undefined : new NotYet(found);
  };
  const tolerates = (error: unknown): boolean => !isRefusal(error);
  await wait.until(look, { what, seconds, pollSeconds, tolerates, ...options });
  if (options.signal !== null) interruption.throwIfAborted();
}

export const awaitHealthy = (context: NodeContext, except?: string): Promise<void> =>
  waitForNodes(context, "a healthy cluster", () => healthProblems(context, except));

/** URN of a node's machine config. */
export const configurationUrn = ({ resources }: NodeContext, nodeName: string): string => {
  const end = `:ConfigurationApply::${resourceNameOf(resources, nodeName)}`;
  return resources.find(({ urn }) => urn.endsWith(end))?.urn ?? "";
};

/** Passes the gate that `pulumi up` uses for a control plane. Does nothing for a worker. */
export async function passGate(
  context: NodeContext,
  nodeName: string,
  phase: GatePhase,
): Promise<void> {
  const { settings, controlPlanes, clients, interruption: signal, command } = context;
  if (!controlPlanes.some(({ name }) => name === nodeName)) return;
  await awaitControlPlanes({
    ...settings.cluster.gate,
    nodeName,
    phase,
    clients,
    signal,
    command,
    mustStayReady: true,
    controlPlanes: () => controlPlanes,
    updateCommand: (name) =>
      `pulumi up --stack ${context.stack} --target ${shellWord(configurationUrn(context, name))}`,
    log: (line) => {
      context.progress.say(`  ${line}`);
    },
  });
}
