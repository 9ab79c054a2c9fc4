import { messageOf } from "../../../config/messageOf";
import { nearest } from "../../../config/nearest";
import { replaceVariable } from "../../../config/replaceRun";
import { confirm } from "../../base/terminal/confirm";
import { otherChanges } from "../../deploy/nodes/otherChanges";
import { deploy, type ProgramOptions, pulumiOf, unlockStack } from "../../deploy/nodes/programs";
import type { DeployedNode, Stack } from "../../stack/cluster/administrator";
import { backUpState } from "../../deploy/nodes/stateBackup";
import { requireTalosctl } from "../../deploy/nodes/talosctlVersion";
import { targetOf } from "../../deploy/nodes/upgradeTarget";
import { hetznerRefusals } from "./hetzner";
import { identityOf, pulumiOptions } from "../../deploy/nodes/machine";
import {
  addressAfter,
  type Consent,
  describePlan,
  type Plan,
  readPlan,
  refusals,
  shapeRefusals,
} from "./plan";
import { createRecord, deleteRecord, recordedIdentity } from "../../deploy/nodes/replacementRecord";
import { rejectedTokens } from "../../stack/vendors/rejectedToken";
import { awaitNewNode, retire } from "./steps";
import { schematicRefusals, versionRefusals } from "./versions";

export interface ReplaceRequest extends Consent {
  readonly nodeName: string;
  readonly isConfirmed: boolean;
}

/** The program accepts changes of this node that a running node cannot take. */
const replacing = ({ name }: DeployedNode): ProgramOptions => ({
  variables: { [replaceVariable]: name },
});

const refused = ({ name }: DeployedNode, reasons: readonly string[]): Error =>
  new Error([`${name} cannot be replaced now:`, ...reasons].join("\n  "));

/** Prints the preview at its end, unless its errors have a cause with a message of its own. */
async function preview(stack: Stack, node: DeployedNode, replaces: boolean): Promise<void> {
  stack.log("previewing the replacement …");
  const args = ["preview", "--suppress-progress", ...pulumiOptions(stack, node, replaces)];
  const { code, output } = await pulumiOf(stack, replacing(node)).run(args);
  const pending = code === 0 ? [] : otherChanges(stack, output);
  if (pending.length > 0) throw refused(node, pending);
  stack.log(output);
  if (code === 0) return;
  const rejected = rejectedTokens(output);
  if (rejected.length > 0) throw refused(node, rejected);
  throw new Error("'pulumi preview' failed: see its output above");
}

function nodeNamed({ name, nodes }: Stack, nodeName: string): DeployedNode {
  const node = nodes.find((one) => one.name === nodeName);
  if (node !== undefined) return node;
  const names = nodes.map((one) => one.name);
  const similar = nearest(nodeName, names);
  throw new Error(
    `node: not a deployed node of the stack ${name}, got '${nodeName}'.` +
      `${similar === undefined ? "" : ` Did you mean '${similar}'?`} Fix: use one of ${names.join(", ")}`,
  );
}

async function checkedPlan(stack: Stack, node: DeployedNode, consent: Consent): Promise<Plan> {
  const plan = await readPlan(stack, node, consent);
  const found = [
    ...(await versionRefusals(stack, targetOf(stack))),
    ...schematicRefusals(stack, node),
    ...(await hetznerRefusals(stack, node)),
    ...refusals(plan, consent, stack.command),
  ];
  if (found.length === 0) return plan;
  throw refused(node, found);
}

/** Checks, previews, asks and backs up the state. It does not change the cluster. @throws Error unless the plan is safe and confirmed */
async function confirmedPlan(
  stack: Stack,
  node: DeployedNode,
  request: ReplaceRequest,
): Promise<Plan> {
  const text = describePlan(await checkedPlan(stack, node, request));
  await preview(stack, node, true);
  stack.log(text);
  if (!request.isConfirmed && !(await confirm(`Replace ${node.name}?`, stack.signal))) {
    throw new Error(`Not confirmed. Without a question: ${stack.command} --yes`);
  }
  await backUpState(stack);
  stack.signal.throwIfAborted();
  // The question and the backup may have taken a long time.
  const plan = await checkedPlan(stack, node, request);
  if (describePlan(plan) === text) return plan;
  throw new Error(`The cluster has changed since this plan. Fix: ${stack.command}`);
}

/** Replaces the server or VM of a node, or continues an unfinished replacement. */
export async function replaceNode(stack: Stack, request: ReplaceRequest): Promise<void> {
  await requireTalosctl(stack);
  const node = nodeNamed(stack, request.nodeName);
  // Before the first request: if this node is lost, there is no API.
  const reasons = shapeRefusals(stack.controlPlanes, node);
  if (reasons.length > 0) throw refused(node, reasons);
  const identity = identityOf(stack, node);
  const recorded = await recordedIdentity(stack, node.name);
  if (recorded !== undefined) {
    stack.log(`continuing the unfinished replacement of ${node.name}`);
    await unlockStack(stack);
  }
  const isOld = recorded === undefined || recorded === identity;
  const plan = isOld ? await confirmedPlan(stack, node, request) : undefined;
  if (recorded === undefined) await createRecord(stack, node.name, identity);
  try {
    if (plan !== undefined) await retire(stack, plan);
    // The stack file may have changed since the first run, so a continued run has its own preview.
    if (!isOld) await preview(stack, node, false);
    const up = ["--skip-preview", ...pulumiOptions(stack, node, isOld)];
    await deploy(stack, up, replacing(node));
    const controlPlanes = stack.controlPlanes.map((one) =>
      one.name === node.name ? { ...one, address: addressAfter(stack, node) } : one,
    );
    await awaitNewNode({ ...stack, controlPlanes }, node.name);
  } catch (error) {
    const reason = stack.signal.aborted ? "Interrupted." : messageOf(error);
    throw new Error(
      `${reason}\nThe replacement is unfinished (docs/runbooks/replace-nodes.md). To continue: ${stack.command}`,
      { cause: error },
    );
  }
  await deleteRecord(stack, node.name);
  await backUpState(stack);
  stack.log(`${node.name} is replaced and ready.`);
  if (node.site === "vps" && node.orderedOn !== undefined) {
    stack.log(
      `Remove its 'orderedOn' from Pulumi.${stack.name}.yaml: the new server has today's price.`,
    );
  }
  if (request.deletesData) {
    stack.log(
      `To create deleted claims again: pulumi up --stack ${stack.name} --policy-pack policies --refresh`,
    );
  }
}
