import { messageOf } from "../../../base/messageOf";
import type { NodeContext } from "../../deploy/nodes/context";
import {
  afterRestart,
  awaitHealthy,
  healthProblems,
  waitForNodes,
} from "../../deploy/nodes/health";
import { prepareNodes } from "../../deploy/nodes/preparation";
import { deployNodes } from "../../deploy/nodes/programs";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import {
  describeStep,
  type UpgradeStep,
  stepsTo,
  type UpgradeTarget,
  unknownVersions,
} from "../../deploy/nodes/upgradeSteps";
import { policyPack } from "../../stack/state/runEngine";
import { forecastDrain, readDrainObjects } from "./drainForecast";
import { findingsText, onlyNodes, previewFindings, versionTargets, wholeStack } from "./findings";
import { kubernetesRollback, upgradeKubernetes } from "./kubernetesStep";
import { dueReboot, rebootAdvice, rebootNode } from "./rebootStep";
import { talosRollback, upgradeTalos } from "./talosStep";

/** Waits until the cluster can take the next step. Earlier drains have moved pods since the plan. */
async function nextStep(
  context: NodeContext,
  target: UpgradeTarget,
): Promise<UpgradeStep | undefined> {
  let step: UpgradeStep | undefined;
  const obstacles = async (): Promise<readonly string[]> => {
    const running = await runningVersions(context);
    const problems = [...(await healthProblems(context)), ...unknownVersions(running)];
    [step] = stepsTo(target, running);
    if (problems.length > 0 || step?.part !== "talos") return problems;
    return forecastDrain(step.node, await readDrainObjects(context)).refusals;
  };
  await waitForNodes(context, "a healthy cluster", obstacles, afterRestart);
  return step;
}

async function runStep(context: NodeContext, journal: Journal, step: UpgradeStep): Promise<void> {
  const node = context.nodes.find(({ name }) => name === step.node);
  if (node === undefined) return;
  const isTalos = step.part === "talos";
  try {
    if (step.waiting) await rebootNode(context, journal, node, step);
    else if (isTalos) await upgradeTalos(context, journal, node, step);
    else await upgradeKubernetes(context, step);
    await awaitHealthy(context);
  } catch (error) {
    const isUnchanged = isTalos && journal.progress?.bootId === undefined;
    const rollback = isTalos
      ? talosRollback(context, node, step)
      : kubernetesRollback(context, step);
    const ofUpgrade = isUnchanged
      ? [`Nothing was installed on ${node.name}.`]
      : [`To roll ${node.name} back:`, ...rollback];
    const ofReboot = isUnchanged
      ? [`${node.name} has not rebooted.`]
      : rebootAdvice(context, node, step);
    const lines = [
      `${describeStep(step)} failed: ${messageOf(error)}`,
      "",
      "The upgrade has stopped, and changes no other node.",
      ...(step.waiting ? ofReboot : ofUpgrade),
    ];
    throw new Error(lines.join("\n"), { cause: error });
  }
}

interface ConfirmedUpgrade {
  readonly target: UpgradeTarget;
  /** Without `pulumi up`. */
  readonly stepCount: number;
  /** The steps after `pulumi up`. No other node reboots for a waiting change. */
  readonly reboots: readonly UpgradeStep[];
  /** The nodes that `pulumi up` reboots for their machine config. */
  readonly rebootedLast: readonly string[];
}

/** Runs the interrupted step, then one step after the other until the target runs, then `pulumi up`, then the reboots. */
export async function execute(
  context: NodeContext,
  journal: Journal,
  { target, stepCount, reboots, rebootedLast }: ConfirmedUpgrade,
  checkStackFile: () => void,
): Promise<void> {
  let number = 0;
  const announce = (text: string): void => {
    number += 1;
    context.progress.say(`[${number}/${stepCount + 1}] ${text}`);
  };
  const run = async (step: UpgradeStep): Promise<void> => {
    await journal.update({ step });
    announce(`${describeStep(step)} …`);
    await runStep(context, journal, step);
    await journal.update({ step: undefined, bootId: undefined });
  };
  for (;;) {
    const step = journal.progress?.step ?? (await nextStep(context, target));
    checkStackFile();
    if (step === undefined) break;
    await run(step);
  }
  announce("pulumi up …");
  // The code may have changed since the plan, and a continued upgrade has not previewed it.
  const findings = await previewFindings(context, false);
  const scope = findings.length > 0 ? versionTargets(context) : policyPack(context);
  // They can have all instances, and a reboot without a cordon loses no commit.
  await prepareNodes(context, rebootedLast, "recovery");
  const options = findings.length > 0 ? onlyNodes : wholeStack;
  await deployNodes(context, ["--skip-preview", "--suppress-outputs", ...scope], options);
  await awaitHealthy(context);
  for (const planned of reboots) {
    checkStackFile();
    const node = context.nodes.find(({ name }) => name === planned.node);
    const step = node && (await dueReboot(context, node, planned));
    if (step === undefined) {
      announce(`${planned.node}: a reboot would change nothing`);
      continue;
    }
    const obstacles = async (): Promise<readonly string[]> =>
      forecastDrain(step.node, await readDrainObjects(context)).refusals;
    await waitForNodes(context, "a healthy cluster", obstacles, afterRestart);
    await run(step);
  }
  if (findings.length > 0) context.terminal.print(findingsText(context, findings));
}
