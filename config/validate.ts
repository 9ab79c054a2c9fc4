import { withAbsentHome } from "./sections/absentKeys";
import { withFeatureKeys } from "./model/apps/featureKeys";
import { rememberFeatures } from "./model/apps/inCode";
import { extendBy, inOrderOfFeatures, resolveApps } from "./model/apps/resolve";
import { resolvedAppsOf, withResolvedApps } from "./model/apps/resolved";
import { withValidApps } from "./model/apps/validEntries";
import { withBackupSettings } from "./model/backups/destination";
import { checks as allChecks } from "./checks";
import { modelProviderProblems } from "./checks/platform/inference";
import type { Check, PartialSettings } from "./checks/common/check";
import { featureHelmValues } from "./checks/platform/helmValues";
import { vendorKeys } from "./checks/nodes/machines";
import { withMarkedValues } from "./checks/input/markedValues";
import { unknownServerTypes } from "./checks/sizing/serverLocations";
import { type Tolerance, withTolerance } from "./checks/common/tolerance";
import { unreadMetrics } from "./checks/input/unreadKeys";
import { cleanForm } from "./sections/values/cleanForm";
import {
  enabledFeatures,
  missingNeeds,
  ownProblems,
  withRequestedSections,
  withSections,
} from "./model/features/enabled";
import type { Features } from "./model/features/feature";
import { plansOf } from "./model/features/plans";
import { stackSchemaOf } from "./sections/stackSchema";
import { hasSite } from "./model/nodes/topology";
import type { Problem } from "./problems/problem";
import type { CoreSettings, Settings } from "./sections/settings";
import { schemaProblems } from "./checks/input/schemaProblems";
import { withSettledFixes } from "./problems/settledFixes";
import { validParts } from "./sections/values/validParts";
import { valueAt } from "./base/values";

type Sections = Readonly<Record<string, unknown>>;

type ValidationResult = { readonly warnings: readonly Problem[] } & (
  | { readonly settings: Settings; readonly problems: readonly [] }
  | { readonly settings?: undefined; readonly problems: readonly Problem[] }
);

const isError = ({ isWarning }: Problem): boolean => !isWarning;

/** The sections that belong to the core. */
export const coreSections = (sections: Sections): Sections =>
  Object.fromEntries(Object.entries(sections).filter(([key]) => key in stackSchemaOf().core.shape));

/**
 * Without the internet, a node that reboots finds no KubeSpan peers. In one LAN it can reach them without the
 * tunnel.
 */
function withShapeDefaults(core: CoreSettings, written: Sections): CoreSettings {
  const isSet = valueAt(written, "cluster", "allowDownPeerBypass") !== undefined;
  if (isSet || hasSite(core, "vps")) return core;
  return { ...core, cluster: { ...core.cluster, allowDownPeerBypass: true } };
}

/** All problems of the sections, and their settings if those of the core match the schema. */
function evaluate(
  written: Sections,
  features: Features | undefined,
  checks: readonly Check[],
  tolerates: Tolerance | undefined,
): { readonly found: readonly Problem[]; readonly settings: Settings | undefined } {
  const input = withFeatureKeys(written, features);
  const { core: schema } = stackSchemaOf(features);
  const ofCore = coreSections(input);
  const ofVendors = vendorKeys(input);
  const parsed =
    ofVendors.length > 0 ? undefined : schema.safeParse(cleanForm(schema, ofCore)).data;
  const enabled = enabledFeatures(input, features);
  // Extensions and plans may rely on what the checks guarantee.
  const failures: unknown[] = [];
  const attempt = <Result>(run: () => readonly Result[]): readonly Result[] => {
    try {
      return run();
    } catch (error) {
      failures.push(error);
      return [];
    }
  };
  const resolved = (valid: CoreSettings): CoreSettings => {
    let entries: CoreSettings["apps"] | undefined;
    const extend = extendBy(withSections(enabled), {
      ...withAbsentHome(valid),
      // For a feature that also reads the other applications.
      get apps() {
        return (entries ??= withResolvedApps(valid, resolveApps(valid)).apps);
      },
    });
    return withResolvedApps(
      valid,
      resolveApps(valid, (app) => attempt(() => extend(app))),
    );
  };
  const core = parsed && resolved(withBackupSettings(withShapeDefaults(parsed, ofCore)));
  const parts = core ?? withValidApps(validParts(schema, ofCore), features);
  const ofTypes = unknownServerTypes(parts, input);
  const ofSchema = [
    ...schemaProblems(withRequestedSections(input, features), features).filter(
      ({ path }) => !ofVendors.some((one) => one.path === path),
    ),
    ...ofVendors,
  ];
  const missing = missingNeeds(enabled, features);
  const checked = enabled.map((one) => ({
    ...one,
    problems: withTolerance(ownProblems(one, parts, enabled), tolerates),
  }));
  const isOfInvalidGpu = ({ path }: Problem): boolean =>
    path === "inference.hostname" && ofSchema.some((one) => /^nodes\[\d+]\.gpu$/.test(one.path));
  const problemsOf = (settings: PartialSettings): readonly Problem[] => [
    ...ofSchema.map((one) => ofTypes.find(({ path }) => path === one.path) ?? one),
    ...checks.flatMap((check) => check(settings)).filter((one) => !isOfInvalidGpu(one)),
    ...featureHelmValues(settings, enabled, features),
    ...(enabled.some(({ feature }) => feature.scrapesApps) ? [] : unreadMetrics(settings)),
    // An invalid value is not missing.
    ...modelProviderProblems(
      settings,
      enabled.some(({ key }) => key === "login"),
    ).filter(({ path }) => !ofSchema.some((one) => one.path === path)),
    ...missing,
    ...checked.flatMap(({ problems }) => problems),
  ];
  if (core === undefined)
    return { found: withTolerance(problemsOf(parts), tolerates), settings: undefined };
  const accepted = checked.filter(({ problems }) => !problems.some(isError));
  const plans = attempt(() => plansOf(accepted, withAbsentHome(core), features));
  const planned: Settings = plans.length > 0 ? { ...core, features: plans } : core;
  const settings = withResolvedApps(
    planned,
    resolvedAppsOf(core).map((app) => inOrderOfFeatures(app, planned)),
  );
  const warnings = plans.flatMap(({ plan }) => plan.warnings ?? []);
  const found = [
    ...withTolerance(problemsOf(settings), tolerates),
    ...warnings.map((one): Problem => ({ ...one, isWarning: true })),
  ];
  if (failures.length > 0 && !found.some(isError)) throw failures[0];
  if (features !== undefined) rememberFeatures(settings, features);
  return { found, settings: withAbsentHome(settings) };
}

/**
 * Validates the settings of a stack file against the schema and all checks.
 *
 * @param features default: only the sections of the core are valid
 * @param tolerates default: the stack is new
 */
export function validate(
  input: Sections,
  features?: Features,
  checks: readonly Check[] = allChecks,
  tolerates?: Tolerance,
): ValidationResult {
  const { found: evaluated, settings } = evaluate(input, features, checks, tolerates);
  const found = withMarkedValues(input["apps"], evaluated);
  const problems = found.filter(isError);
  const warnings = found.filter(({ isWarning }) => isWarning);
  if (settings !== undefined && problems.length === 0) return { settings, problems: [], warnings };
  const clean = cleanForm(stackSchemaOf(features).sections, input);
  const problemsOf = (tried: unknown): readonly Problem[] =>
    evaluate(tried as Sections, features, checks, tolerates).found;
  return { problems: withSettledFixes(problems, clean, problemsOf), warnings };
}
