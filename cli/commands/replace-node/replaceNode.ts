import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { nearest } from "../../../base/nearest";
import { shellWord } from "../../../base/shell";
import { replaceVariable } from "../../../config/run/replaceRun";
import { settingsPlace } from "../../../config/problems/wording";
import type { NodeContext } from "../../deploy/nodes/context";
import { machineIdentity, pulumiOptions } from "../../deploy/nodes/machine";
import { otherChanges } from "../../deploy/nodes/otherChanges";
import { gpuRisksOf, risksOf } from "../../deploy/nodes/preparation";
import {
  deployNodes,
  type ProgramOptions,
  pulumiOf,
  unlockStack,
} from "../../deploy/nodes/programs";
import { createRecord, deleteRecord, recordedIdentity } from "../../deploy/nodes/replacementRecord";
import { backUpState } from "../../deploy/nodes/stateBackup";
import { requireTalosctl } from "../../deploy/nodes/talosctlVersion";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { databaseRisks, requireDumps } from "../../stack/cluster/lostDatabases";
import { extended } from "../../stack/context";
import { packOf } from "../../stack/project/kind";
import { namedVersions } from "../../stack/state/clusterVersions";
import { migrateState } from "../../stack/state/migrateState";
import { rejectedTokens } from "../../stack/vendors/rejectedToken";
import { findOldEntries, withoutOldEntries } from "./discovery";
import { hetznerRefusals } from "./hetzner";
import { creationRefusals } from "./newMachine";
import {
  addressAfter,
  describePlan,
  type ReplacementPlan,
  planReplacement,
  refusals,
  shapeRefusals,
} from "./plan";
import { awaitNewNode, retire } from "./steps";
import type { ReplaceOptions } from "./switches";
import { schematicRefusals, versionRefusals } from "./versions";

/** The program accepts changes of this node that a running node cannot take. */
const replacing = ({ name }: DeployedNode): ProgramOptions => ({
  variables: { [replaceVariable]: name },
});

const refused = ({ name }: DeployedNode, reasons: readonly string[]): Error =>
  new Error([`${name} cannot be replaced now:`, ...reasons].join("\n  "));

/** Prints the preview at its end, unless its errors have a cause with a message of its own. */
async function preview(context: NodeContext, node: DeployedNode, replaces: boolean): Promise<void> {
  context.progress.say("previewing the replacement …");
  const args = ["preview", "--suppress-progress", ...pulumiOptions(context, node, replaces)];
  const { code, output } = await pulumiOf(context, replacing(node)).run(args);
  const pending = code === 0 ? [] : otherChanges(context, output);
  if (pending.length > 0) throw refused(node, pending);
  context.progress.say(output);
  if (code === 0) return;
  const rejected = rejectedTokens(output);
  if (rejected.length > 0) throw refused(node, rejected);
  throw new Error("'pulumi preview' failed: see its output above");
}

function nodeNamed({ stack, nodes }: NodeContext, nodeName: string): DeployedNode {
  const node = nodes.find((candidate) => candidate.name === nodeName);
  if (node !== undefined) return node;
  const names = nodes.map((candidate) => candidate.name);
  const similar = nearest(nodeName, names);
  throw new Error(
    `node: not a deployed node of the stack ${stack}, got '${nodeName}'.` +
      `${similar === undefined ? "" : ` Did you mean '${similar}'?`} Fix: use one of ${names.join(", ")}`,
  );
}

async function checkedPlan(
  context: NodeContext,
  node: DeployedNode,
  options: ReplaceOptions,
): Promise<ReplacementPlan> {
  const plan = await planReplacement(context, node, options);
  const ofAccount = await hetznerRefusals(context, node);
  const found = [
    ...(await versionRefusals(context, namedVersions(context))),
    ...schematicRefusals(context, node),
    ...(ofAccount.length > 0 ? ofAccount : await creationRefusals(context, plan)),
    ...refusals(plan, options, context.command),
  ];
  if (found.length === 0) return plan;
  throw refused(node, found);
}

/** Checks, previews, asks and backs up the state. It does not change the cluster. @throws Error unless the plan is safe and confirmed */
async function confirmedPlan(
  context: NodeContext,
  node: DeployedNode,
  options: ReplaceOptions,
): Promise<ReplacementPlan> {
  const shown = await checkedPlan(context, node, options);
  const text = describePlan(shown);
  const restarts = { nodes: [node.name] };
  if (shown.responds) await requireDumps(context, restarts, "the replacement");
  await preview(context, node, true);
  // A drain moves each primary, or fails.
  const risks = shown.responds
    ? gpuRisksOf(context.settings, [node.name])
    : await risksOf(context.settings, context.cluster, { rebooted: [node.name] });
  context.progress.say([text, ...risks, ...(await databaseRisks(context, restarts))].join("\n"));
  if (!options.yes && !(await context.terminal.confirm(`Replace ${node.name}?`))) {
    throw new Error(`Not confirmed. Without a question: ${context.command} --yes`);
  }
  await backUpState(context);
  context.interruption.throwIfAborted();
  // The question and the backup may have taken a long time.
  const plan = await checkedPlan(context, node, options);
  if (describePlan(plan) === text) return plan;
  throw new FixableError("The cluster has changed since this plan", context.command);
}

/** Replaces the server or VM of a node, or continues an unfinished replacement. */
export async function replaceNode(
  context: NodeContext,
  nodeName: string,
  options: ReplaceOptions,
): Promise<void> {
  await requireTalosctl(context);
  const node = nodeNamed(context, nodeName);
  // Before the first request: if this node is lost, there is no API.
  const reasons = shapeRefusals(context.controlPlanes, node);
  if (reasons.length > 0) throw refused(node, reasons);
  const identity = machineIdentity(context, node);
  const recorded = await recordedIdentity(context, node.name);
  await context.cluster.announce();
  if (recorded !== undefined) {
    context.progress.say(`continuing the unfinished replacement of ${node.name}`);
    await unlockStack(context);
  }
  const isOld = recorded === undefined || recorded === identity;
  const plan = isOld ? await confirmedPlan(context, node, options) : undefined;
  await migrateState(context, context.progress.say, context.resources);
  if (recorded === undefined) await createRecord(context, node.name, identity);
  try {
    const entries = await findOldEntries(context, node, isOld);
    if (plan !== undefined) await retire(context, plan);
    // The stack file may have changed since the first run, so a continued run has its own preview.
    if (!isOld) await preview(context, node, false);
    const up = ["--skip-preview", ...pulumiOptions(context, node, isOld)];
    await withoutOldEntries(context, entries, plan?.node, () =>
      deployNodes(context, up, replacing(node)),
    );
    const controlPlanes = context.controlPlanes.map((controlPlane) =>
      controlPlane.name === node.name
        ? { ...controlPlane, address: addressAfter(context, node) }
        : controlPlane,
    );
    await awaitNewNode(extended(context, { controlPlanes }), node.name);
  } catch (error) {
    const reason = context.interruption.aborted ? "Interrupted." : messageOf(error);
    throw new Error(
      `${reason}\nThe replacement is unfinished (docs/runbooks/nodes.md#replace-a-node). To continue: ${context.command}`,
      { cause: error },
    );
  }
  await deleteRecord(context, node.name);
  await backUpState(context);
  context.progress.say(`${node.name} is replaced and ready.`);
  if (node.site === "vps" && node.orderedOn !== undefined) {
    context.progress.say(
      `Remove its 'orderedOn' from ${settingsPlace(context.stack)}: the new server has today's price, but the offline preview would use that date.`,
    );
  }
  if (options.deleteData) {
    context.progress.say(
      `To create deleted claims again: pulumi up --stack ${context.stack} --policy-pack ${shellWord(packOf(context.directory))} --refresh`,
    );
  }
}
