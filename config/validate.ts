import { type RemovedKey, withoutRemovedKeys } from "../migrations/stackFile/removedKeys";
import { withAddedWorkers } from "./addedWorkers";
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
import { withAbsentHome } from "./sections/absentKeys";
import { exemptionsIn } from "./sections/policy";
import { coreSchema, type CoreSettings, type Settings } from "./sections/settings";
import { cleanForm } from "./sections/values/cleanForm";
import { validParts } from "./sections/values/validParts";

export type ValidationResult = { readonly warnings: readonly Problem[] } & (
  | { readonly settings: Settings; readonly problems: readonly [] }
  | { readonly settings?: undefined; readonly problems: readonly Problem[] }
);

export interface ValidationOptions extends Judging {
  /** The argument `node` of each TalosNode, as it is written. The checks count them, and the result has them. */
  readonly addedWorkers?: readonly unknown[] | undefined;
}

/** All sections but those of the features. */
export const coreSections = (sections: Sections): Sections =>
  Object.fromEntries(Object.entries(sections).filter(([key]) => key in coreSchema.shape));

/** With the defaults that depend on other settings. Undefined unless all these sections match their schemas. */
function parseCore(input: Sections, { core }: Schemas): CoreSettings | undefined {
  const { data } = core.safeParse(cleanForm(core, coreSections(input)));
  return data && withBackupSettings(withShapeDefaults(data, input));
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

/** All problems of the sections, and their settings if those of the core match the schema. */
function evaluate(
  written: Sections,
  platform: Platform,
  judging: Judging,
): { readonly found: readonly Problem[]; readonly settings?: Settings } {
  // Sections: what is written.
  const { sections, removed } = withoutRemovedKeys(written);
  const input = platform.withImplied(withDefaultTalos(sections));
  const ofVendors = vendorKeys(input);
  const parsed = ofVendors.length === 0 ? parseCore(input, platform.schemas) : undefined;

  // Model: what follows from it.
  const planned = parsed && platform.plan(parsed, input, judging);
  const { settings, hasLogin, ofFeatureSettings, ofFeatures, failures } =
    planned ??
    platform.checkParts(validParts(platform.schemas.core, coreSections(input)), input, judging);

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

function validateSections(platform: Platform, input: Sections, judging: Judging): ValidationResult {
  const { found: evaluated, settings } = evaluate(input, platform, judging);
  const found = platform.withCauses(input, evaluated);
  const problems = found.filter(isError);
  const warnings = found.filter(({ isWarning }) => isWarning);
  if (settings !== undefined && problems.length === 0) return { settings, problems: [], warnings };
  const clean = cleanForm(platform.schemas.sections, input);
  const problemsOf = (tried: unknown): readonly Problem[] =>
    evaluate(tried as Sections, platform, judging).found;
  return { problems: withSettledFixes(problems, clean, problemsOf), warnings };
}

/**
 * Validates settings against the schemas and the checks of the core and of a platform.
 *
 * @param options default: a deployment of a new stack, with the exemptions of `input`
 */
export function validateWith(
  platform: Platform,
  input: Sections,
  { addedWorkers = [], ...given }: ValidationOptions = {},
): ValidationResult {
  const judging = { exemptions: exemptionsIn(input["policy"]), ...given };
  if (addedWorkers.length === 0) return validateSections(platform, input, judging);

  const alone = validateSections(platform, input, { ...judging, awaitsWorkers: true });
  if (alone.settings === undefined) return alone;
  const { settings, found } = withAddedWorkers(platform, alone.settings, addedWorkers, judging);
  const problems = found.filter(isError);
  const warnings = [...alone.warnings, ...found.filter(({ isWarning }) => isWarning)];
  const isValid = settings !== undefined && problems.length === 0;
  return isValid ? { settings, problems: [], warnings } : { problems, warnings };
}
