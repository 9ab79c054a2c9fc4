import { createHash } from "node:crypto";
import { deployedVersions, versionKeys } from "../../../config/deployedVersions";
import { messageOf } from "../../../config/messageOf";
import { confirm } from "../../base/terminal/confirm";
import { saveEtcdSnapshot } from "../../deploy/nodes/etcdSnapshot";
import { unlockStack } from "../../deploy/nodes/programs";
import type { Stack } from "../../stack/cluster/administrator";
import { backUpState } from "../../deploy/nodes/stateBackup";
import { requireTalosctl } from "../../deploy/nodes/talosctlVersion";
import { describeTarget, earlierRunRefusals, schematicRefusals } from "./earlierRun";
import { execute } from "./execute";
import { pullImages } from "./images";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import {
  forecastDrains,
  healthRefusals,
  otherChangeRefusals,
  showDeprecatedApis,
  showPreview,
} from "./plan";
import { targetOf } from "../../deploy/nodes/upgradeTarget";
import { planText } from "./planText";
import {
  gpuRefusals,
  installerRefusals,
  pairRefusals,
  patchRefusals,
  pathRefusals,
  refuse,
} from "./refusals";
import { runningVersions } from "../../deploy/nodes/runningVersions";
import { guardStackFile } from "./stackFileGuard";
import { type Step, stepsTo, type Target } from "../../deploy/nodes/upgradeSteps";

export interface Consent {
  /** Start without a question. */
  readonly yes: boolean;
  /** Reboot GPU nodes. */
  readonly gpu: boolean;
}

function isInState({ resources }: Stack, target: Target): boolean {
  const deployed = deployedVersions(resources);
  return versionKeys.every((key) => target[key] === undefined || target[key] === deployed?.[key]);
}

/** The interrupted step is first, even if its node already reports the new version. */
const startingWith = (first: Step | undefined, steps: readonly Step[]): readonly Step[] =>
  first === undefined
    ? steps
    : [first, ...steps.filter(({ node, part }) => node !== first.node || part !== first.part)];

function showResult({ log, controlPlanes, resources }: Stack, target: Target, goal: string): void {
  log(`The cluster runs ${goal}.`);
  const version = target.kubernetesVersion ?? deployedVersions(resources)?.kubernetesVersion ?? "";
  log("Talos does not update CoreDNS by itself. To update it (docs/upgrades.md):");
  log(
    `  talosctl -n ${controlPlanes[0]?.address ?? ""} upgrade-k8s --to ${version.slice(1)} --with-docs=false --with-examples=false`,
  );
}

/** Plans, asks and upgrades. An unfinished upgrade has passed the checks of its start, and continues. */
export async function upgrade(stack: Stack, journal: Journal, consent: Consent): Promise<void> {
  const { settings, command, signal, log } = stack;
  await requireTalosctl(stack);
  const checkStackFile = guardStackFile(".", stack.name);
  const target = targetOf(stack);
  const earlier = journal.progress;
  const isNew = earlier === undefined;
  if (!isNew)
    refuse([
      ...earlierRunRefusals(earlier, target, command),
      ...schematicRefusals(earlier, settings, command),
    ]);
  const running = await runningVersions(stack);
  const steps = startingWith(earlier?.step, stepsTo(target, running));
  if (isNew && steps.length === 0 && isInState(stack, target)) {
    log(`Nothing to upgrade: the stack file names ${describeTarget(target)}, and no node differs.`);
    return;
  }

  refuse([
    ...pathRefusals(steps),
    ...pairRefusals(target, running),
    ...patchRefusals(settings, steps),
    ...installerRefusals(settings, steps),
  ]);
  if (isNew) refuse(await healthRefusals(stack));
  const drains = await forecastDrains(stack, steps);
  const refusals = [
    ...(isNew ? drains.flatMap((drain) => drain.refusals) : []),
    ...(consent.gpu ? [] : gpuRefusals(settings, steps, command)),
  ];
  const settingsHash = createHash("sha256").update(JSON.stringify(settings)).digest("hex");
  if (refusals.length === 0 && settingsHash !== earlier?.settingsHash) {
    refuse(await otherChangeRefusals(stack, steps));
    await showPreview(stack, steps);
  }
  const goal = describeTarget(target, steps);
  if (!isNew) log(`The upgrade to ${goal} is unfinished, and continues.`);
  log(`\n${planText(settings, steps, drains)}\n`);
  if (isNew) await showDeprecatedApis(stack, steps);
  refuse(refusals);

  if (!consent.yes && !(await confirm(`Upgrade ${stack.name} to ${goal}?`, signal))) {
    throw new Error(
      `Not confirmed; nothing was changed. Without a terminal, use '${command} --yes'.`,
    );
  }
  if (isNew) refuse(await pullImages(stack, steps));
  if (isNew) await backUpState(stack);
  signal.throwIfAborted();
  const snapshot = earlier?.snapshot ?? (await saveEtcdSnapshot(stack));

  await journal.claim({ ...earlier, target, settingsHash, snapshot });
  try {
    // The earlier run may have been killed during `pulumi up`.
    if (!isNew && earlier.step?.part !== "talos") await unlockStack(stack);
    await execute(stack, journal, target, steps.length, checkStackFile);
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
  await backUpState(stack);
  showResult(stack, target, goal);
}
