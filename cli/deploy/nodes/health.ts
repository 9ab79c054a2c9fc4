import { setTimeout as sleep } from "node:timers/promises";
import { clusterStatus } from "../../../components/gate/clusterStatus";
import { awaitControlPlanes } from "../../../components/gate/controlPlaneGate";
import type { GatePhase } from "../../../components/gate/gateRequest";
import { isReady } from "../../../components/kubernetes/readiness";
import type { Json } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { shellWord } from "../../base/terminal/shell";
import {
  isActive,
  isCordoned,
  isOfJob,
  isOfTenant,
  nameOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import type { Stack } from "../../stack/cluster/administrator";

const progressSeconds = 10;

/** Problems of etcd and of the API servers, except for those of one node. */
export async function controlPlaneProblems(
  stack: Stack,
  except?: string,
): Promise<readonly string[]> {
  const { controlPlanes, membersUnknown } = await clusterStatus(stack.controlPlanes, stack.clients);
  if (membersUnknown !== undefined) return [`the etcd members are unknown (${membersUnknown})`];
  return controlPlanes.flatMap(({ name, ready, detail, member }) => {
    if (name === except) return [];
    if (member === undefined) return [`control plane ${name} is not an etcd member`];
    return ready ? [] : [`control plane ${name} is not ready (${detail})`];
  });
}

/** The named nodes that are missing, not ready or cordoned. */
export const nodeProblems = (names: readonly string[], nodes: readonly Json[]): readonly string[] =>
  names.flatMap((name) => {
    const node = nodes.find((one) => nameOf(one) === name);
    if (node === undefined) return [`node ${name} has not joined`];
    if (!isReady(node)) return [`node ${name} is not ready`];
    return isCordoned(node) ? [`node ${name} is cordoned`] : [];
  });

/** Pods that are not ready, except for those of Jobs and of tenants. */
export const podProblems = (pods: readonly Json[]): readonly string[] =>
  pods
    .filter((pod) => isActive(pod) && !isOfJob(pod) && !isOfTenant(pod) && !isReady(pod))
    .map((pod) => `pod ${qualifiedName(pod)} is not ready`);

/**
 * Why the cluster is not healthy; empty if it is.
 *
 * @param except a node under maintenance. Pods are not checked then, because some wait for it.
 */
export async function healthProblems(stack: Stack, except?: string): Promise<readonly string[]> {
  const names = stack.settings.nodes.map(({ name }) => name).filter((name) => name !== except);
  const problems = await Promise.all([
    controlPlaneProblems(stack, except),
    stack.api.list("/api/v1/nodes").then((nodes) => nodeProblems(names, nodes), messageOf),
    except === undefined ? stack.api.list("/api/v1/pods").then(podProblems, messageOf) : [],
  ]);
  return [...new Set(problems.flat())];
}

/**
 * Waits until `problems` returns none. An error counts as a problem.
 *
 * @throws Error with the last problems, after `cluster.gate.timeoutSeconds`
 */
export async function waitFor(
  { settings, signal, log }: Stack,
  what: string,
  problems: () => Promise<readonly string[]>,
): Promise<void> {
  const { timeoutSeconds, pollSeconds } = settings.cluster.gate;
  const started = performance.now();
  let loggedAt = 0;
  for (;;) {
    const found = await problems().then((list) => list.join("; "), messageOf);
    signal.throwIfAborted();
    if (found === "") return;
    const elapsed = (performance.now() - started) / 1_000;
    if (elapsed > timeoutSeconds)
      throw new Error(`waited ${timeoutSeconds} s for ${what}: ${found}`);
    if (elapsed - loggedAt >= progressSeconds) {
      loggedAt = elapsed;
      log(`  waiting for ${what}, ${elapsed.toFixed(0)} s: ${found}`);
    }
    await sleep(pollSeconds * 1_000, undefined, { signal });
  }
}

export const awaitHealthy = (stack: Stack, except?: string): Promise<void> =>
  waitFor(stack, "a healthy cluster", () => healthProblems(stack, except));

/** URN of a node's machine config. */
export const configurationUrn = ({ resources }: Stack, nodeName: string): string =>
  resources.find(({ urn }) => urn.endsWith(`:ConfigurationApply::${nodeName}`))?.urn ?? "";

/** Passes the gate that `pulumi up` uses for a control plane. Does nothing for a worker. */
export async function passGate(stack: Stack, nodeName: string, phase: GatePhase): Promise<void> {
  const { settings, controlPlanes, clients, signal, command } = stack;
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
      `pulumi up --stack ${stack.name} --target ${shellWord(configurationUrn(stack, name))}`,
    log: (line) => {
      stack.log(`  ${line}`);
    },
  });
}
