import { checksWith } from "./checks";
import { type Judging, judgeFindings } from "./checks/common/judgeFindings";
import { schemaProblems } from "./checks/input/schemaProblems";
import { vendorKeys } from "./checks/nodes/machines";
import { noPlatform, type Platform } from "./platform";
import type { Problem } from "./problems/problem";
import { namingWorkers, workerKeyName } from "./problems/workerPaths";
import { nodeSchema } from "./sections/node";
import type { Settings } from "./sections/settings";
import { cleanArguments } from "./sections/values/cleanForm";

/** The values of the workers that match no entry of `nodes`. */
function invalidValues({ nodes }: Settings, addedWorkers: readonly unknown[]): readonly Problem[] {
  const sections = { nodes: [...nodes, ...addedWorkers] };
  const ofVendors = vendorKeys(sections);
  return schemaProblems(sections, noPlatform)
    .filter(({ path }) => !ofVendors.some((problem) => problem.path === path))
    .concat(ofVendors)
    .filter(({ path }) => workerKeyName({ nodes, addedWorkers }, path) !== undefined);
}

/** What the workers cause, and what they could have solved and have not. */
function checkWorkers(platform: Platform, alone: Settings, whole: Settings): readonly Problem[] {
  const problemsOf = (settings: Settings): readonly Problem[] =>
    checksWith(platform).flatMap((check) => check(settings));
  const textOf = ({ path, message }: Problem): string => `${path}: ${message}`;
  const ofSettings = problemsOf(alone);
  const reported = new Set(ofSettings.filter(({ countsWorkers }) => !countsWorkers).map(textOf));
  const ofWhole = whole === alone ? ofSettings : problemsOf(whole);
  return ofWhole.filter((problem) => !reported.has(textOf(problem)));
}

/**
 * Adds the workers of TalosNodes to settings that were validated with `awaitsWorkers`.
 *
 * @param written the argument `node` of each TalosNode
 * @returns errors and warnings; no settings if a worker does not match the schema
 */
export function withAddedWorkers(
  platform: Platform,
  alone: Settings,
  written: readonly unknown[],
  judging: Judging,
): { readonly settings?: Settings; readonly found: readonly Problem[] } {
  const entries = written.map((node) => cleanArguments(nodeSchema, node));
  const named = (problem: Problem): Problem =>
    namingWorkers({ nodes: alone.nodes, addedWorkers: entries }, problem);
  const invalid = entries.length === 0 ? [] : invalidValues(alone, entries);
  if (invalid.length > 0) return { found: invalid.map(named) };

  const addedWorkers = entries.map((entry) => nodeSchema.parse(entry));
  const settings = addedWorkers.length === 0 ? alone : { ...alone, addedWorkers };
  const found = judgeFindings(checkWorkers(platform, alone, settings), judging);
  return { settings, found: found.map(named) };
}
