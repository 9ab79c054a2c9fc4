import { type RemovedKey, withoutRemovedKeys } from "../migrations/stackFile/removedKeys";
import type { PartialSettings } from "./checks/common/check";
import { type Judging, judgeFindings } from "./checks/common/judgeFindings";
import { withMarkedValues } from "./checks/input/markedValues";
import { vendorKeys } from "./checks/nodes/machines";
import { checkSections, checkSettings, type Rules } from "./checks/passes";
import { withFeatureKeys } from "./model/apps/featureKeys";
import { rememberFeatures } from "./model/apps/inCode";
import { withValidApps } from "./model/apps/validEntries";
import { enabledFeatures } from "./model/features/enabled";
import type { Features } from "./model/features/feature";
import { withDefaultTalos } from "./model/nodes/defaultTalos";
import { planSettings, resolveSettings } from "./model/settings";
import { removalFix } from "./problems/fix";
import { isError, type Problem } from "./problems/problem";
import { withSettledFixes } from "./problems/settledFixes";
import { withAbsentHome } from "./sections/absentKeys";
import { exemptionsIn } from "./sections/policy";
import type { CoreSettings, Settings } from "./sections/settings";
import { stackSchemaOf } from "./sections/stackSchema";
import { cleanForm } from "./sections/values/cleanForm";
import { validParts } from "./sections/values/validParts";

type Sections = Readonly<Record<string, unknown>>;

type ValidationResult = { readonly warnings: readonly Problem[] } & (
  | { readonly settings: Settings; readonly problems: readonly [] }
  | { readonly settings?: undefined; readonly problems: readonly Problem[] }
);

/** The sections that belong to the core. */
export const coreSections = (sections: Sections): Sections =>
  Object.fromEntries(Object.entries(sections).filter(([key]) => key in stackSchemaOf().core.shape));

/** Undefined unless all sections of the core match their schemas. */
function parseCore(input: Sections, features?: Features): CoreSettings | undefined {
  const { core } = stackSchemaOf(features);
  return core.safeParse(cleanForm(core, coreSections(input))).data;
}

const validCore = (input: Sections, features?: Features): PartialSettings =>
  withValidApps(validParts(stackSchemaOf(features).core, coreSections(input)), features);

function removedKeyProblem({ section, key, replacement }: RemovedKey): Problem {
  const path = `${section}.${key}`;
  return {
    path,
    message: `is removed, and has no effect; ${replacement}`,
    ...removalFix(path),
    finding: { name: "removed-keys-are-absent" },
  };
}

/** All problems of the sections, and their settings if those of the core match the schema. */
function evaluate(
  written: Sections,
  rules: Rules,
): { readonly found: readonly Problem[]; readonly settings?: Settings } {
  const { features } = rules;
  // Sections: what is written.
  const { sections, removed } = withoutRemovedKeys(written);
  const input = withFeatureKeys(withDefaultTalos(sections), features);
  const ofVendors = vendorKeys(input);
  const parsed = ofVendors.length === 0 ? parseCore(input, features) : undefined;
  // Model: what follows from it.
  const enabled = enabledFeatures(input, features);
  const resolved = parsed && resolveSettings(parsed, input, enabled);
  const valid = resolved?.settings ?? validCore(input, features);
  // Checks: each section, then the whole with the plans of the sections that have passed.
  const checked = checkSections(input, ofVendors, valid, enabled, rules);
  const planned = resolved && planSettings(resolved, checked.accepted, features);
  const found = [
    ...checkSettings(input, planned?.settings ?? valid, checked, enabled, rules),
    ...judgeFindings(removed.map(removedKeyProblem), rules.judging),
  ];

  if (planned === undefined) return { found };
  if (planned.failures.length > 0 && !found.some(isError)) throw planned.failures[0];
  if (features !== undefined) rememberFeatures(planned.settings, features);
  return { found, settings: withAbsentHome(planned.settings) };
}

/**
 * Validates the settings of a stack file against the schema and all checks.
 *
 * @param features default: only the sections of the core are valid
 * @param judging default: a deployment of a new stack, with the exemptions of `input`
 */
export function validate(
  input: Sections,
  features?: Features,
  judging: Judging = {},
): ValidationResult {
  const exemptions = exemptionsIn(input["policy"]);
  const rules = { features, judging: { exemptions, ...judging } };
  const { found: evaluated, settings } = evaluate(input, rules);
  const found = withMarkedValues(input["apps"], evaluated);
  const problems = found.filter(isError);
  const warnings = found.filter(({ isWarning }) => isWarning);
  if (settings !== undefined && problems.length === 0) return { settings, problems: [], warnings };
  const clean = cleanForm(stackSchemaOf(features).sections, input);
  const problemsOf = (tried: unknown): readonly Problem[] =>
    evaluate(tried as Sections, rules).found;
  return { problems: withSettledFixes(problems, clean, problemsOf), warnings };
}
