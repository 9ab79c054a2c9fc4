import {
  type EnabledFeature,
  missingNeeds,
  ownProblems,
  withRequestedSections,
} from "../model/features/enabled";
import type { Features } from "../model/features/feature";
import { isError, type Problem } from "../problems/problem";
import { checks } from ".";
import type { PartialSettings } from "./common/check";
import { type Judging, judgeFindings } from "./common/judgeFindings";
import { schemaProblems } from "./input/schemaProblems";
import { unreadMetrics } from "./input/unreadKeys";
import { featureHelmValues } from "./platform/helmValues";
import { modelProviderProblems } from "./platform/inference";
import { unknownServerTypes } from "./sizing/serverLocations";

/* The checks run in two passes, because a feature gets a plan only if its section has passed the first. */

export interface Rules {
  readonly features: Features | undefined;
  readonly judging: Judging;
}

interface CheckedSections {
  readonly ofSchema: readonly Problem[];
  readonly ofFeatures: readonly Problem[];
  /** The features without an error of their own checks. */
  readonly accepted: readonly EnabledFeature[];
}

/** Checks each section against its schema, and runs the check of each feature. `ofVendors` is the result of `vendorKeys`. */
export function checkSections(
  input: Readonly<Record<string, unknown>>,
  ofVendors: readonly Problem[],
  valid: PartialSettings,
  enabled: readonly EnabledFeature[],
  { features, judging }: Rules,
): CheckedSections {
  const ofTypes = unknownServerTypes(valid, input);
  const ofSchema = schemaProblems(withRequestedSections(input, features), features)
    .filter(({ path }) => !ofVendors.some((problem) => problem.path === path))
    .concat(ofVendors)
    .map((problem) => ofTypes.find(({ path }) => path === problem.path) ?? problem);
  const own = enabled.map((feature) =>
    judgeFindings(ownProblems(feature, valid, enabled), judging),
  );
  return {
    ofSchema,
    ofFeatures: [...missingNeeds(enabled, features), ...own.flat()],
    accepted: enabled.filter((_, index) => !own[index]?.some(isError)),
  };
}

/** Checks the settings as a whole. @returns the problems of both passes, and the warnings of the plans */
export function checkSettings(
  input: Readonly<Record<string, unknown>>,
  settings: PartialSettings,
  { ofSchema, ofFeatures }: CheckedSections,
  enabled: readonly EnabledFeature[],
  { features, judging }: Rules,
): readonly Problem[] {
  // The checks see an invalid GPU as missing.
  const isOfInvalidGpu = ({ path }: Problem): boolean =>
    path === "inference.hostname" &&
    ofSchema.some((problem) => /^nodes\[\d+]\.gpu$/.test(problem.path));
  const ofChecks = checks.flatMap((check) => check(settings, input));
  const found = [
    ...ofSchema,
    ...judgeFindings(ofChecks, judging).filter((problem) => !isOfInvalidGpu(problem)),
    ...featureHelmValues(settings, enabled, features),
    ...(enabled.some(({ feature }) => feature.scrapesApps) ? [] : unreadMetrics(settings)),
    // An invalid value is not missing.
    ...modelProviderProblems(
      settings,
      enabled.some(({ key }) => key === "login"),
    ).filter(({ path }) => !ofSchema.some((problem) => problem.path === path)),
    ...ofFeatures,
  ];
  const ofPlans = settings.features?.flatMap(({ plan }) => plan.warnings ?? []) ?? [];
  const judged = ofPlans.flatMap((problem): readonly Problem[] =>
    problem.finding ? judgeFindings([problem], judging) : [{ ...problem, isWarning: true }],
  );
  return [...found, ...judged];
}
