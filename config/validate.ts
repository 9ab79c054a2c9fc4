import { checks } from "./checks";
import { unknownServerTypes } from "./checks/serverLocations";
import { cleanForm } from "./cleanForm";
import type { Problem } from "./problem";
import { type Settings, settingsSchema } from "./schema";
import { schemaProblems } from "./schemaProblems";
import { withSettledFixes } from "./settledFixes";
import { validParts } from "./validParts";

type ValidationResult = { readonly warnings: readonly Problem[] } & (
  | { readonly settings: Settings; readonly problems: readonly [] }
  | { readonly settings?: undefined; readonly problems: readonly Problem[] }
);

function problemsOf(input: unknown): readonly Problem[] {
  const settings = validParts(settingsSchema, input);
  const ofTypes = unknownServerTypes(settings, input);
  return [
    ...schemaProblems(input).map((one) => ofTypes.find(({ path }) => path === one.path) ?? one),
    ...checks.flatMap((check) => check(settings)),
  ];
}

/** Validates the settings of a stack file against the schema and all checks. */
export function validate(input: Readonly<Record<string, unknown>>): ValidationResult {
  const found = problemsOf(input);
  const problems = found.filter(({ isWarning }) => !isWarning);
  const warnings = found.filter(({ isWarning }) => isWarning);
  const clean = cleanForm(settingsSchema, input);
  return problems.length > 0
    ? { problems: withSettledFixes(problems, clean, problemsOf), warnings }
    : { settings: settingsSchema.parse(clean), problems: [], warnings };
}
