import type { PartialSettings } from "../../config/checks/common/check";
import { judgeFindings, type Judging } from "../../config/checks/common/judgeFindings";
import type { Planned, Platform } from "../../config/platform";
import { isError, type Problem } from "../../config/problems/problem";
import { withAbsentHome } from "../../config/sections/absentKeys";
import type { CoreSettings, Settings } from "../../config/sections/settings";
import { unreadMetrics } from "../apps/checks/unreadKeys";
import { rememberFeatures } from "../apps/model/inCode";
import { extendBy, inOrderOfFeatures, resolveApps } from "../apps/model/resolve";
import { resolvedAppsOf, withResolvedApps } from "../apps/model/resolved";
import { withValidApps } from "../apps/model/validEntries";
import {
  type EnabledFeature,
  enabledFeatures,
  missingNeeds,
  ownProblems,
  withSections,
} from "../plans/enabled";
import type { Features } from "../plans/feature";
import { featureHelmValues } from "../plans/helmValues";
import { plansOf } from "../plans/plans";

interface Derived<Result> {
  readonly settings: Result;
  readonly failures: readonly unknown[];
}

function attempt<Result>(failures: unknown[], run: () => readonly Result[]): readonly Result[] {
  try {
    return run();
  } catch (error) {
    failures.push(error);
    return [];
  }
}

/** Resolves each application. */
function resolveSettings(
  core: CoreSettings,
  enabled: readonly EnabledFeature[],
): Derived<CoreSettings> {
  let entries: CoreSettings["apps"] | undefined;
  const extend = extendBy(withSections(enabled), {
    ...withAbsentHome(core),
    // For a feature that also reads the other applications.
    get apps() {
      return (entries ??= withResolvedApps(core, resolveApps(core)).apps);
    },
  });
  const failures: unknown[] = [];
  const apps = resolveApps(core, (app) => attempt(failures, () => extend(app)));
  return { settings: withResolvedApps(core, apps), failures };
}

/** Adds the plans of the features whose own checks have passed. */
function planSettings(
  resolved: Derived<CoreSettings>,
  accepted: readonly EnabledFeature[],
  features?: Features,
): Derived<Settings> {
  const core = resolved.settings;
  const failures = [...resolved.failures];
  const plans = attempt(failures, () => plansOf(accepted, withAbsentHome(core), features));
  const planned: Settings = plans.length > 0 ? { ...core, features: plans } : core;
  const apps = resolvedAppsOf(core).map((app) => inOrderOfFeatures(app, planned));
  return { settings: withResolvedApps(planned, apps), failures };
}

/** The problems that the own check of each enabled feature finds. */
const checkFeatures = (
  enabled: readonly EnabledFeature[],
  valid: PartialSettings,
  judging: Judging,
): readonly (readonly Problem[])[] =>
  enabled.map((feature) => judgeFindings(ownProblems(feature, valid, enabled), judging));

const warningsOfPlans = (
  { features = [] }: PartialSettings,
  judging: Judging,
): readonly Problem[] =>
  features
    .flatMap(({ plan }) => plan.warnings ?? [])
    .flatMap((problem) =>
      problem.finding ? judgeFindings([problem], judging) : [{ ...problem, isWarning: true }],
    );

/** The platform's part of a validation, with a list of features. */
export function planning(features: Features | undefined): Pick<Platform, "plan" | "checkParts"> {
  const withProblems = <Result extends PartialSettings>(
    { settings, failures }: Derived<Result>,
    enabled: readonly EnabledFeature[],
    ofSections: readonly Problem[],
    judging: Judging,
  ): Planned<Result> => ({
    settings,
    failures,
    hasLogin: enabled.some(({ key }) => key === "login"),
    ofFeatureSettings: [
      ...featureHelmValues(settings, enabled, features),
      ...(enabled.some(({ feature }) => feature.scrapesApps) ? [] : unreadMetrics(settings)),
    ],
    ofFeatures: [
      ...missingNeeds(enabled, features),
      ...ofSections,
      ...warningsOfPlans(settings, judging),
    ],
  });
  return {
    plan: (core, input, judging) => {
      const enabled = enabledFeatures(input, features);
      const resolved = resolveSettings(core, enabled);
      const own = checkFeatures(enabled, resolved.settings, judging);
      // A feature gets a plan only if its section has passed its own check.
      const accepted = enabled.filter((_, index) => !own[index]?.some(isError));
      const planned = planSettings(resolved, accepted, features);
      if (features !== undefined) rememberFeatures(planned.settings, features);
      return withProblems(planned, enabled, own.flat(), judging);
    },
    checkParts: (parts, input, judging) => {
      const enabled = enabledFeatures(input, features);
      const settings = withValidApps(parts, features);
      const own = checkFeatures(enabled, settings, judging);
      return withProblems({ settings, failures: [] }, enabled, own.flat(), judging);
    },
  };
}
