import { deployedVersions, versionKeys } from "../../../config/deployed/state/versions";
import { messageOf } from "../../../base/messageOf";
import { checksumOf } from "../../base/files/checksum";
import type { NodeContext } from "../../deploy/nodes/context";
import { saveEtcdSnapshot } from "../../deploy/nodes/etcdSnapshot";
import { gpuRisksOf } from "../../deploy/nodes/preparation";
import { unlockStack } from "../../deploy/nodes/programs";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import { backUpState } from "../../deploy/nodes/stateBackup";
import { requireTalosctl } from "../../deploy/nodes/talosctlVersion";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import { type UpgradeStep, stepsTo, type UpgradeTarget } from "../../deploy/nodes/upgradeSteps";
import { requireDumps } from "../../stack/cluster/lostDatabases";
import { extended } from "../../stack/context";
import { namedVersions } from "../../stack/state/clusterVersions";
import { migrateState } from "../../stack/state/migrateState";
import { describeTarget, earlierRunRefusals, changedSchematicRefusals } from "./earlierRun";
import { execute } from "./execute";
import {
  extensionRefusals,
  findingsText,
  machineEditRefusals,
  previewFindings,
  versionTargets,
} from "./findings";
import { pullImages } from "./images";
import {
  forecastDrains,
  healthRefusals,
  kubernetesTargets,
  lastReboots,
  otherChangeRefusals,
  rescaleRefusals,
  showDeprecatedApis,
} from "./plan";
import { planText } from "./planText";
import {
  bootRefusals,
  rebootSteps,
  requireNothingWaiting,
  unknownRefusals,
  vmSizeRefusals,
  waitingNodes,
} from "./reboots";
import {
  etcdRefusals,
  gpuRefusals,
  installerRefusals,
  pairRefusals,
  patchRefusals,
  pathRefusals,
  refuseUpgrade,
} from "./refusals";
import { guardStackFile } from "./stackFileGuard";

interface UpgradeOptions {
  /** Start without a question. */
  readonly yes: boolean;
  /** Reboot GPU nodes. */
  readonly gpu: boolean;
}

function isInState({ resources }: NodeContext, target: UpgradeTarget): boolean {
  const deployed = deployedVersions(resources);
  return versionKeys.every((key) => target[key] === undefined || target[key] === deployed?.[key]);
}

/** The interrupted step is first, even if its node already reports the new version. */
const startingWith = (
  first: UpgradeStep | undefined,
  steps: readonly UpgradeStep[],
): readonly UpgradeStep[] =>
  first === undefined
    ? steps
    : [first, ...steps.filter(({ node, part }) => node !== first.node || part !== first.part)];

function showResult(
  { terminal, controlPlanes, resources }: NodeContext,
  target: UpgradeTarget,
  goal: string,
): void {
  terminal.print(`The cluster runs ${goal}.`);
  const version = target.kubernetesVersion ?? deployedVersions(resources)?.kubernetesVersion ?? "";
  terminal.print(
    "Talos does not update CoreDNS by itself. To update it (docs/operate/operations.md#upgrade-talos-and-kubernetes):",
  );
  terminal.print(
    `  talosctl -n ${controlPlanes[0]?.address ?? ""} upgrade-k8s --to ${version.slice(1)} --with-docs=false --with-examples=false`,
  );
}

/** Shows what the last step changes, including other edits of the stack file. */
async function showPreview(
  context: NodeContext,
  target: UpgradeTarget,
  steps: readonly UpgradeStep[],
): Promise<void> {
  refuseUpgrade(await otherChangeRefusals(context, kubernetesTargets(context, steps)));
  const findings = await previewFindings(context, true);
  if (findings.length === 0) return;
  context.terminal.print(findingsText(context, findings));
  refuseUpgrade(await otherChangeRefusals(context, versionTargets(context)));
  refuseUpgrade(await machineEditRefusals(context, target));
}

/** Plans, asks and upgrades. An unfinished upgrade has passed the checks of its start, and continues. */
export async function upgrade(
  opened: NodeContext,
  journal: Journal,
  options: UpgradeOptions,
): Promise<void> {
  const { directory, stack, settings, command, interruption, terminal } = opened;
  await requireTalosctl(opened);
  const checkStackFile = guardStackFile(directory, stack);
  const target = namedVersions(opened);
  const earlier = journal.progress;
  const isNew = earlier === undefined;
  if (!isNew)
    refuseUpgrade([
      ...earlierRunRefusals(earlier, target, command),
      ...changedSchematicRefusals(earlier, settings, command),
    ]);
  const running = await runningVersions(opened);
  const firstSteps = startingWith(earlier?.step, stepsTo(target, running));
  const waiting = await waitingNodes(opened, target, running);
  const reboots = rebootSteps(opened, target, firstSteps, waiting);
  const steps = [...firstSteps, ...reboots];
  const context = extended(opened, { resizesVm: steps.some((step) => step.waiting?.restartsVm) });
  const hasVersions = steps.some((step) => !step.waiting) || !isInState(context, target);
  if (isNew && !hasVersions && steps.length === 0) {
    refuseUpgrade(unknownRefusals(context, waiting));
    terminal.print(
      `Nothing to upgrade: the stack file names ${describeTarget(target)}, no node differs, and no change waits for a reboot.`,
    );
    return;
  }

  const installations = steps.filter((step) => !step.waiting);
  refuseUpgrade([
    ...pathRefusals(steps),
    ...(isNew ? etcdRefusals(settings, steps) : []),
    ...pairRefusals(target, running),
    ...patchRefusals(settings, steps),
    ...installerRefusals(settings, installations),
    ...extensionRefusals(context, steps),
    ...bootRefusals(context, steps, waiting),
    ...(await rescaleRefusals(context)),
    ...(await vmSizeRefusals(context, steps)),
  ]);
  if (isNew) refuseUpgrade(await healthRefusals(context));
  if (isNew) refuseUpgrade(unknownRefusals(context, waiting));
  const drains = await forecastDrains(context, steps);
  const refusals = [
    ...(isNew ? drains.flatMap((drain) => drain.refusals) : []),
    ...(options.gpu ? [] : gpuRefusals(settings, steps, command)),
  ];
  const settingsHash = checksumOf(JSON.stringify(settings));
  if (refusals.length === 0 && settingsHash !== earlier?.settingsHash) {
    await showPreview(context, target, steps);
  }
  const goal = hasVersions ? describeTarget(target, steps) : "the changes that wait for a reboot";
  if (!isNew) terminal.print(`The upgrade to ${goal} is unfinished, and continues.`);
  const rebootedLast = lastReboots(context, target);
  terminal.print(`\n${planText(settings, steps, drains, rebootedLast)}\n`);
  if (isNew) await showDeprecatedApis(context, steps);
  refuseUpgrade(refusals);
  const upgraded = steps.filter(({ part }) => part === "talos").map(({ node }) => node);
  for (const risk of gpuRisksOf(settings, [...upgraded, ...rebootedLast])) terminal.print(risk);
  await requireDumps(context, { nodes: [...upgraded, ...rebootedLast] }, "the upgrade");

  const question = hasVersions ? `Upgrade ${stack} to ${goal}?` : `Reboot these nodes of ${stack}?`;
  if (!options.yes && !(await terminal.confirm(question))) {
    throw new Error(
      `Not confirmed; nothing was changed. Without a terminal, use '${command} --yes'.`,
    );
  }
  if (isNew) refuseUpgrade(await pullImages(context, installations));
  if (isNew) await backUpState(context);
  interruption.throwIfAborted();
  const snapshot = earlier?.snapshot ?? (await saveEtcdSnapshot(context));

  await journal.claim({ ...earlier, target, settingsHash, snapshot });
  try {
    // The earlier run may have been killed during `pulumi up`.
    if (!isNew && earlier.step?.part !== "talos") await unlockStack(context);
    await migrateState(context, context.progress.say, context.resources);
    await execute(
      context,
      journal,
      { target, stepCount: steps.length, reboots, rebootedLast },
      checkStackFile,
    );
  } catch (error) {
    // If the API is down, the next run finds that this process has ended.
    await journal.update({ holder: undefined }).catch(() => undefined);
    throw new Error(
      `${messageOf(error)}\nThe same command continues the upgrade; '${command} --abandon' gives it up. ` +
        `The etcd snapshot from its start is ${snapshot}.`,
      { cause: error },
    );
  }
  await journal.remove();
  await backUpState(context);
  if (hasVersions) showResult(context, target, goal);
  await requireNothingWaiting(context, target, running);
  if (!hasVersions) terminal.print("No change waits for a reboot.");
}
