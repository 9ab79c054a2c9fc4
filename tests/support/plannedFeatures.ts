import { z } from "zod";
import type { Feature, Features } from "../../platform/plans/feature";
import type { Plan } from "../../config/model/plans/plan";
import type { Settings } from "../../config/sections/settings";
import { validate } from "../../platform/settings/validate";
import { settingsInput } from "./settings";

/** A made-up feature with an empty section and this plan. */
export const featureWith = (plan: Plan, more: Partial<Feature> = {}): Feature => ({
  title: "Made-up",
  schema: z.strictObject({}),
  example: "{}",
  charts: (plan.releases ?? []).map(({ chart }) => chart),
  plan: () => plan,
  ...more,
});

/** The errors of the usual stack file with these sections. */
export const problemsWith = (features: Features | undefined, sections: object): readonly string[] =>
  validate(settingsInput(sections), features).problems.map(
    ({ path, message }) => `${path}: ${message}`,
  );

/** The settings of the usual stack file with these sections. @throws Error if they are invalid */
export function settingsWith(features: Features, sections: object): Settings {
  const { settings, problems } = validate(settingsInput(sections), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}
