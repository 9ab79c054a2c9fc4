import { hostname } from "node:os";
import { ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import { versionKeys } from "../../../config/deployed/state/versions";
import type { Settings } from "../../../config/sections/settings";
import { schematicIdOf } from "../../../config/model/nodes/schematicId";
import type { NodeContext } from "../../deploy/nodes/context";
import { uncordon } from "../../deploy/nodes/cordons";
import type { Journal, UnfinishedUpgrade } from "../../deploy/nodes/upgradeJournal";
import {
  describeStep,
  type UpgradeStep,
  type UpgradeTarget,
} from "../../deploy/nodes/upgradeSteps";
import { isDeadLocalProcess } from "../../stack/state/lock";
import { refuseUpgrade } from "./refusals";

export const describeTarget = (
  { talosVersion, kubernetesVersion }: UpgradeTarget,
  steps: readonly UpgradeStep[] = [],
): string =>
  [
    talosVersion && `Talos ${talosVersion}`,
    kubernetesVersion && `Kubernetes ${kubernetesVersion}`,
    steps.some(({ schematic }) => schematic) && "the new extensions",
  ]
    .filter(Boolean)
    .join(" and ") || "no version";

/** Why this run cannot continue an earlier one. */
export function earlierRunRefusals(
  { holder, target }: UnfinishedUpgrade,
  wanted: UpgradeTarget,
  command: string,
): readonly string[] {
  const giveUp = `'${command} --abandon'`;
  if (holder !== undefined && !isDeadLocalProcess(holder)) {
    const fix =
      holder.host === hostname()
        ? ""
        : `. If it was killed, repeat the command there, or run ${giveUp}`;
    return [
      `another upgrade is running on ${holder.host} (pid ${holder.pid}). Fix: wait for its end${fix}`,
    ];
  }
  if (versionKeys.every((key) => target[key] === wanted[key])) return [];
  return [
    `the upgrade to ${describeTarget(target)} is unfinished, and the stack file names ${describeTarget(wanted)}. ` +
      `Fix: set the earlier versions and finish it, or give it up with ${giveUp}`,
  ];
}

/** The interrupted step may have installed its schematic already, so it cannot continue with another one. */
export function changedSchematicRefusals(
  { step }: UnfinishedUpgrade,
  settings: Settings,
  command: string,
): readonly string[] {
  const node = allNodes(settings).find(({ name }) => name === step?.node);
  if (step?.schematic === undefined || node === undefined) return [];
  if (step.schematic.to === schematicIdOf(nodeInstaller(settings, node))) return [];
  return [
    `the step '${describeStep(step)}' is unfinished, and the stack file has another schematic. ` +
      `Fix: set the earlier extensions and finish it, or give it up with '${command} --abandon'`,
  ];
}

/** Forgets an unfinished upgrade, and uncordons its node. */
export async function abandon(context: NodeContext, journal: Journal): Promise<void> {
  const { progress } = journal;
  if (progress === undefined) {
    context.progress.say("No upgrade is unfinished.");
    return;
  }
  const { holder, step, target } = progress;
  if (holder?.host === hostname())
    refuseUpgrade(earlierRunRefusals(progress, target, context.command));
  if (step?.part === "talos") {
    await uncordon(context, step.node).catch(ignoreNotFound);
  }
  await journal.remove();
  context.progress.say(
    `The upgrade to ${describeTarget(target, step && [step])} is abandoned. Each node keeps what is installed on it.`,
  );
}
