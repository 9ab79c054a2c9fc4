import * as pulumi from "@pulumi/pulumi";
import { backupWarnings } from "./backupChanges";
import { exposedKeyWarnings } from "../../../migrations/state/exposedKey";
import { ConfigError } from "../../problems/configError";
import { switchedOffNotes } from "../state/features";
import type { JsonObject } from "../../../base/json";
import { deployedStackOf } from "./deployedSettings";
import {
  type DeployedStack,
  type FixedSettings,
  fixedSettingsAfterReplacement,
  fixedSettingsOf,
  fixedSettingWarnings,
  replacementProblems,
} from "./fixedSettings";
import { namespaceHandovers } from "./namespaceHandovers";
import { protectedRemovals, removals } from "./removals";
import { changeProblems, movesEntryToVps, shapeWarnings } from "./shapeChanges";
import { isError, type Problem } from "../../problems/problem";
import { judgeFindings } from "../../checks/common/judgeFindings";
import { goesOnAfterFindings } from "../../run/repairRun";
import { reportFact } from "../../run/runFacts";
import { ofRun } from "../../../base/pulumi/run";
import { warn } from "../../problems/wording";
import { replacedNode } from "../../run/replaceRun";
import type { Settings } from "../../sections/settings";
import { deployedResources, protectedUrns } from "../../../base/pulumi/stackState";
import { withReferences } from "../../problems/references";
import { closedAccessWarnings } from "../../../migrations/state/openAccess";

/** The settings and nodes in the state of this stack. */
export const deployedStack: () => Promise<Required<DeployedStack>> = ofRun(() =>
  deployedResources().then(deployedStackOf),
);

function refuse(problems: readonly Problem[]): void {
  if (problems.length === 0) return;
  const stack = pulumi.getStack();
  const named = problems.map((problem) => ({
    ...problem,
    message: withReferences(problem.message, "--stack <stack>", () => `--stack ${stack}`),
  }));
  throw new ConfigError(named, stack);
}

/** What the platform adds to the comparison of the settings with the state. */
export interface PlatformChanges {
  /** For a run that moves the entry to a VPS: the applications that do not state who reaches them. */
  unstatedAccess(settings: Settings): readonly Problem[];
  changeWarnings(settings: Settings, resources: JsonObject): readonly string[];
}

/**
 * Compares the settings with the state, and returns the new value of the stack output `fixedSettings`.
 *
 * @param ofCluster the cluster's part of the state, and what that says
 * @throws ConfigError with all changes that the running cluster cannot take
 */
export async function checkedFixedSettings(
  settings: Settings,
  ofCluster: { readonly resources: JsonObject; readonly stack: Required<DeployedStack> },
  platform: PlatformChanges | undefined,
): Promise<FixedSettings> {
  const { resources, stack } = ofCluster;
  const replaced = replacedNode();
  if (replaced !== undefined) {
    refuse(replacementProblems(settings, stack, replaced));
    return fixedSettingsAfterReplacement(settings, stack);
  }
  const removed = removals(settings, stack);
  const movesEntry = movesEntryToVps(settings, stack);
  if (movesEntry) reportFact({ movesEntry });
  const unstated = movesEntry ? (platform?.unstatedAccess(settings) ?? []) : [];
  refuse([
    ...changeProblems(settings, stack),
    ...judgeFindings(unstated, { goesOn: goesOnAfterFindings() }).filter(isError),
    ...namespaceHandovers(settings, resources),
    ...(removed.length === 0 ? [] : protectedRemovals(removed, protectedUrns())),
  ]);
  const warnings = [
    ...fixedSettingWarnings(settings, stack),
    ...shapeWarnings(settings, stack),
    ...switchedOffNotes(settings, resources),
    ...backupWarnings(settings, resources),
    ...exposedKeyWarnings(resources),
    ...closedAccessWarnings(settings, resources),
    ...(platform?.changeWarnings(settings, resources) ?? []),
  ];
  for (const warning of warnings) await warn(warning);
  return fixedSettingsOf(settings);
}
