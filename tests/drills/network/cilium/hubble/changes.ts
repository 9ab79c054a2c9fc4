import { textAt } from "../../../../../base/json";
import { annotationOf, isTrue, referenceTo } from "../../../../../lab/kubernetes/apiObject";
import { idOf } from "../../../../support/workloads";
import { relayName } from "../../../../../platform/features/hubble/workloads";
import { agentsSettle, type Context } from "../../../grounds/cilium/deployment";
import { type Example, ofKind } from "../../../grounds/cilium/example";
import type { Node } from "../../../grounds/cilium/nodes";
import { forwardToRelay, isRelayReady } from "./client";
import { hubbleObjects } from "./stack";

/* What Pulumi, Helm and the controller of DaemonSets would do. */

/** The relay tries again after 30 seconds, and gRPC waits up to two minutes. */
export const reconnectSeconds = 150;

export async function awaitRelay(context: Context): Promise<void> {
  const { stage } = context;
  await context.eventually(
    `${relayName} is ready`,
    true,
    () => isRelayReady(stage),
    reconnectSeconds,
  );
  await forwardToRelay(stage);
}

/** Applies Hubble's objects in the program's order, and waits where their annotations ask for it. */
export async function applyHubble(context: Context): Promise<void> {
  const { stage } = context;
  for (const object of hubbleObjects(stage.example)) {
    await stage.apply([object]);
    const condition = /^condition=(\w+)$/.exec(annotationOf(object, "pulumi.com/waitFor"))?.[1];
    if (condition === undefined) continue;
    await context.eventually(
      `${object.kind} ${idOf(object)} is ${condition}`,
      true,
      async () => isTrue((await stage.client.get(referenceTo(object))) ?? {}, condition),
      120,
    );
  }
  await awaitRelay(context);
}

/** Replaces the agent of a node with that of an example. @param meanwhile runs while the node has no agent */
export async function replaceAgent(
  context: Context,
  { workloads }: Example,
  { nodeName }: Node,
  meanwhile?: () => Promise<void>,
): Promise<void> {
  const { stage } = context;
  const pod = workloads
    .filter(({ id }) => id === "kube-system/cilium")
    .flatMap((workload) => stage.podObjects(workload))
    .find((object) => textAt(object, "spec", "nodeName") === nodeName);
  if (pod === undefined) throw new Error(`${nodeName}: the example has no agent for it`);
  await stage.client.delete(referenceTo(pod));
  await context.eventually(`the agent of ${nodeName} has ended`, false, async () =>
    (await stage.client.list("v1", "Pod")).map(idOf).includes(idOf(pod)),
  );
  await meanwhile?.();
  await stage.apply([pod]);
}

/** Gives all agents the configuration of an example. */
export async function updateAgents(context: Context, example: Example): Promise<void> {
  const { stage } = context;
  await stage.apply(
    ofKind(example, "ConfigMap").filter(({ metadata }) => metadata.name === "cilium-config"),
  );
  for (const node of stage.nodes) await replaceAgent(context, example, node);
  await agentsSettle(context);
}
