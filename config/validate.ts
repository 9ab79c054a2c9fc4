import { type RemovedKey, withoutRemovedKeys } from "../migrations/stackFile/removedKeys";
import { checksWith, forChecks } from "./checks";
import type { PartialSettings } from "./checks/common/check";
import { type Judging, judgeFindings } from "./checks/common/judgeFindings";
import { schemaProblems } from "./checks/input/schemaProblems";
import { vendorKeys } from "./checks/nodes/machines";
import { modelProviderProblems } from "./checks/services/inference";
import { unknownServerTypes } from "./checks/sizing/serverLocations";
import { withBackupSettings } from "./model/backups/destination";
import { withDefaultTalos } from "./model/nodes/defaultTalos";
import { withShapeDefaults } from "./model/shapeDefaults";
import type { Platform, Schemas, Sections } from "./platform";
import { removalFix } from "./problems/fix";
import { isError, type Problem } from "./problems/problem";
import { withSettledFixes } from "./problems/settledFixes";
import { namingWorkers } from "./problems/workerPaths";
import { withAbsentHome } from "./sections/absentKeys";
import { exemptionsIn } from "./sections/policy";
import { coreSchema, type CoreSettings, type Settings } from "./sections/settings";
import { cleanForm } from "./sections/values/cleanForm";
import { validParts } from "./sections/values/validParts";

export type ValidationResult = { readonly warnings: readonly Problem[] } & (
  | { readonly settings: Settings; readonly problems: readonly [] }
  | { readonly settings?: undefined; readonly problems: readonly Problem[] }
);

/** All sections but those of the features. */
export const coreSections = (sections: Sections): Sections =>
  Object.fromEntries(Object.entries(sections).filter(([key]) => key in coreSchema.shape));

export interface ValidationOptions extends Judging {
  /** The argument `node` of each TalosNode, as it is written. The checks count them, and the result has them. */
  readonly addedWorkers?: readonly unknown[];
}

/** Takes the last entries out of `nodes`. While the schema is applied, the added workers are there. */
function withWorkersApart<Core extends { readonly nodes?: readonly unknown[] | undefined }>(
  core: Core,
  workerCount: number,
): Core {
  const { nodes } = core;
  if (workerCount === 0 || nodes === undefined) return core;
  return { ...core, nodes: nodes.slice(0, -workerCount), addedWorkers: nodes.slice(-workerCount) };
}

/** With the defaults that depend on other settings. Undefined unless all these sections match their schemas. */
function parseCore(
  input: Sections,
  { core }: Schemas,
  workerCount: number,
): CoreSettings | undefined {
  const { data } = core.safeParse(cleanForm(core, coreSections(input)));
  return data && withBackupSettings(withShapeDefaults(withWorkersApart(data, workerCount), input));
}

/** What the sections imply. An added worker implies nothing. */
function withImpliedKeys(sections: Sections, workerCount: number, platform: Platform): Sections {
  const complete = (listed: Sections): Sections => platform.withImplied(withDefaultTalos(listed));
  const { nodes } = sections;
  if (workerCount === 0 || !Array.isArray(nodes)) return complete(sections);
  return { ...complete({ ...sections, nodes: nodes.slice(0, -workerCount) }), nodes };
}

function removedKeyProblem({ section, key, replacement }: RemovedKey): Problem {
  const path = `${section}.${key}`;
  return {
    path,
    message: `is removed, and has no effect; ${replacement}`,
    ...removalFix(path),
    finding: { name: "removed-keys-are-absent" },
  };
}

/** The values that do not match their schema. @param ofVendors the result of `vendorKeys` */
function invalidValues(
  input: Sections,
  valid: PartialSettings,
  ofVendors: readonly Problem[],
  platform: Platform,
): readonly Problem[] {
  const ofTypes = unknownServerTypes(forChecks(valid, platform), input);
  return schemaProblems(input, platform)
    .filter(({ path }) => !ofVendors.some((problem) => problem.path === path))
    .concat(ofVendors)
    .map((problem) => ofTypes.find(({ path }) => path === problem.path) ?? problem);
}

/**
 * All problems of the sections, and their settings if those of the core match the schema.
 *
 * @param workerCount how many entries at the end of `nodes` are added workers
 */
function evaluate(
  written: Sections,
  workerCount: number,
  platform: Platform,
  judging: Judging,
): { readonly found: readonly Problem[]; readonly settings?: Settings } {
  // Sections: what is written.
  const { sections, removed } = withoutRemovedKeys(written);
  const input = withImpliedKeys(sections, workerCount, platform);
  const ofVendors = vendorKeys(input);
  const parsed =
    ofVendors.length === 0 ? parseCore(input, platform.schemas, workerCount) : undefined;

  // Model: what follows from it.
  const planned = parsed && platform.plan(parsed, input, judging);
  const { settings, hasLogin, ofFeatureSettings, ofFeatures, failures } =
    planned ??
    platform.checkParts(
      withWorkersApart(validParts(platform.schemas.core, coreSections(input)), workerCount),
      input,
      judging,
    );

  // Checks: each value, then the whole. They see an invalid value as missing.
  const ofSchema = invalidValues(input, settings, ofVendors, platform);
  const hasInvalidGpu = ofSchema.some(({ path }) => /^nodes\[\d+]\.gpu$/.test(path));
  const ofChecks = checksWith(platform).flatMap((check) => check(settings, input));
  const found = [
    ...ofSchema,
    ...judgeFindings(ofChecks, judging).filter(
      ({ path }) => !(hasInvalidGpu && path === "inference.hostname"),
    ),
    ...ofFeatureSettings,
    ...modelProviderProblems(settings, hasLogin).filter(
      ({ path }) => !ofSchema.some((problem) => problem.path === path),
    ),
    ...ofFeatures,
    ...judgeFindings(removed.map(removedKeyProblem), judging),
  ];

  if (planned === undefined) return { found };
  if (failures.length > 0 && !found.some(isError)) throw failures[0];
  return { found, settings: withAbsentHome(planned.settings) };
}

/**
 * Validates settings against the schemas and the checks of the core and of a platform.
 *
 * @param given default: a deployment of a new stack, with the exemptions of `written`
 */
export function validateWith(
  platform: Platform,
  written: Sections,
  { addedWorkers: workers = [], ...given }: ValidationOptions = {},
): ValidationResult {
  const judging = { exemptions: exemptionsIn(written["policy"]), ...given };
  const listed = cleanForm(coreSchema.shape.nodes, written["nodes"]);
  const nodes: readonly unknown[] = Array.isArray(listed) ? listed : [];
  // Without a node, the schema refuses the settings.
  const addedWorkers = nodes.length > 0 ? workers : [];
  const input =
    addedWorkers.length > 0 ? { ...written, nodes: [...nodes, ...addedWorkers] } : written;
  const named = (problem: Problem): Problem => namingWorkers({ nodes, addedWorkers }, problem);

  const { found: evaluated, settings } = evaluate(input, addedWorkers.length, platform, judging);
  const found = platform.withCauses(input, evaluated);
  const problems = found.filter(isError);
  const warnings = found.filter(({ isWarning }) => isWarning).map(named);
  if (settings !== undefined && problems.length === 0) return { settings, problems: [], warnings };
  const clean = cleanForm(platform.schemas.sections, input);
  const problemsOf = (tried: unknown): readonly Problem[] =>
    evaluate(tried as Sections, addedWorkers.length, platform, judging).found;
  return { problems: withSettledFixes(problems, clean, problemsOf).map(named), warnings };
}
