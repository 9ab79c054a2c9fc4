import * as pulumi from "@pulumi/pulumi";
import { featureListOf } from "./apps/inCode";
import { backupWarnings } from "./backups/changes";
import { exposedKeyWarnings } from "./backups/exposedKey";
import { ConfigError } from "./configError";
import { switchedOffNotes } from "./features/deployedFeatures";
import type { JsonObject } from "./json";
import { deployedStackOf } from "./planning/deployedSettings";
import {
  type DeployedStack,
  type FixedSettings,
  fixedSettingsAfterReplacement,
  fixedSettingsOf,
  fixedSettingWarnings,
  replacementProblems,
} from "./planning/fixedSettings";
import { namespaceHandovers } from "./planning/namespaceHandovers";
import { protectedRemovals, removals } from "./planning/removals";
import { changeProblems, shapeWarnings } from "./planning/shapeChanges";
import type { Problem } from "./problem";
import { ofRun } from "./pulumi/run";
import { warn } from "./pulumi/wording";
import { replacedNode } from "./replaceRun";
import type { Settings } from "./schema";
import { deployedResources, protectedUrns } from "./stackState";
import { withReferences } from "./messages/references";

/** The settings and nodes in the state of this stack. */
export const deployedStack: () => Promise<Required<DeployedStack>> = ofRun(() =>
  deployedResources().then(deployedStackOf),
);

function refuse(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  const stack = pulumi.getStack();
  const named = problems.map((one) => ({
    ...one,
    message: withReferences(one.message, "--stack <stack>", () => `--stack ${stack}`),
  }));
  throw new ConfigError(named, stack);
}

/**
 * Compares the settings with the state, and returns the new value of the stack output `fixedSettings`.
 *
 * @param ofCluster the cluster's part of the state, and what that says; default: all of it
 * @throws ConfigError with all changes that the running cluster cannot take
 */
export async function checkedFixedSettings(
  settings: Settings,
  ofCluster?: { readonly resources: JsonObject; readonly stack: Required<DeployedStack> },
): Promise<FixedSettings> {
  const resources = ofCluster?.resources ?? (await deployedResources());
  const stack = ofCluster?.stack ?? (await deployedStack());
  const replaced = replacedNode();
  if (replaced !== undefined) {
    refuse(replacementProblems(settings, stack, replaced));
    return fixedSettingsAfterReplacement(settings, stack);
  }
  const removed = removals(settings, stack);
  refuse([
    ...changeProblems(settings, stack),
    ...namespaceHandovers(settings, resources),
    ...(removed.length === 0 ? [] : protectedRemovals(removed, protectedUrns())),
  ]);
  const warnings = [
    ...fixedSettingWarnings(settings, stack),
    ...shapeWarnings(settings, stack),
    ...switchedOffNotes(settings, resources),
    ...backupWarnings(settings, resources),
    ...exposedKeyWarnings(resources),
    ...(settings.features ?? []).flatMap(
      ({ key, own }) =>
        featureListOf(settings)[key]?.consequences?.(own, settings, resources) ?? [],
    ),
  ];
  for (const warning of warnings) await warn(warning);
  return fixedSettingsOf(settings);
}
