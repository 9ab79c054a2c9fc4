import { messageOf } from "../../../config/messageOf";
import { upgradeVariable } from "../../../config/upgradeRun";
import { awaitHealthy, healthProblems, waitFor } from "../../deploy/nodes/health";
import { deploy } from "../../deploy/nodes/programs";
import type { Stack } from "../../stack/cluster/administrator";
import { policyPack } from "../../stack/state/runEngine";
import { forecastDrain, readPlacement } from "./drainForecast";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import { kubernetesRollback, upgradeKubernetes } from "./kubernetesStep";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import {
  describeStep,
  type Step,
  stepsTo,
  type Target,
  unknownVersions,
} from "../../deploy/nodes/upgradeSteps";
import { talosRollback, upgradeTalos } from "./talosStep";

/** Options of a Pulumi run in which every part has the version of the stack file. */
export const wholeStack = { variables: { [upgradeVariable]: "{}" } } as const;

/** Waits until the cluster can take the next step. Earlier drains have moved pods since the plan. */
async function nextStep(stack: Stack, target: Target): Promise<Step | undefined> {
  let step: Step | undefined;
  await waitFor(stack, "a healthy cluster", async () => {
    const running = await runningVersions(stack);
    const problems = [...(await healthProblems(stack)), ...unknownVersions(running)];
    [step] = stepsTo(target, running);
    if (problems.length > 0 || step?.part !== "talos") return problems;
    return forecastDrain(step.node, await readPlacement(stack)).refusals;
  });
  return step;
}

async function runStep(stack: Stack, journal: Journal, step: Step): Promise<void> {
  const node = stack.nodes.find(({ name }) => name === step.node);
  if (node === undefined) return;
  const isTalos = step.part === "talos";
  try {
    await (isTalos ? upgradeTalos(stack, journal, node, step) : upgradeKubernetes(stack, step));
    await awaitHealthy(stack);
  } catch (error) {
    const isUnchanged = isTalos && journal.progress?.bootId === undefined;
    const rollback = isTalos ? talosRollback(stack, node, step) : kubernetesRollback(stack, step);
    const lines = [
      `${describeStep(step)} failed: ${messageOf(error)}`,
      "",
      "The upgrade has stopped, and changes no other node.",
      ...(isUnchanged
        ? [`Nothing was installed on ${node.name}.`]
        : [`To roll ${node.name} back:`, ...rollback]),
    ];
    throw new Error(lines.join("\n"), { cause: error });
  }
}

/** Runs the interrupted step, then one step after the other until the target runs, then `pulumi up`. */
export async function execute(
  stack: Stack,
  journal: Journal,
  target: Target,
  stepCount: number,
  checkStackFile: () => void,
): Promise<void> {
  for (let number = 1; ; number += 1) {
    const step = journal.progress?.step ?? (await nextStep(stack, target));
    checkStackFile();
    if (step === undefined) break;
    await journal.update({ step });
    stack.log(`[${number}/${stepCount + 1}] ${describeStep(step)} …`);
    await runStep(stack, journal, step);
    await journal.update({ step: undefined, bootId: undefined });
  }
  stack.log(`[${stepCount + 1}/${stepCount + 1}] pulumi up …`);
  await deploy(stack, ["--suppress-outputs", ...policyPack], wholeStack);
  await awaitHealthy(stack);
}
