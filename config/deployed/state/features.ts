import { type JsonObject, objectAt, textAt } from "../../../base/json";
import { editFix, settingFix, textFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { Settings } from "../../sections/settings";
import type { Plan, PlannedFeature, PlannedFixedSetting } from "../../model/plans/plan";
import { isKept, objectsOf, qualifiedName } from "../../model/plans/planObjects";

/** The type of a feature's component. */
export const featureType = (key: string): string => `hybrid:feature:${key}`;

/** The key of the feature whose component has this URN; undefined for other resources. */
export const featureKeyOf = (urn: string): string | undefined =>
  /[:$]hybrid:feature:([^:$]+)::/.exec(urn)?.[1];

type FixedSettings = Readonly<Record<string, string | number>>;

const fixedSettingsOf = (features: readonly PlannedFeature[]): readonly PlannedFixedSetting[] =>
  features.flatMap(({ key, plan }) =>
    (plan.fixedSettings ?? []).map((setting) => ({ ...setting, path: `${key}.${setting.path}` })),
  );

/** The entries of the enabled features in the stack output `fixedSettings`. */
export const fixedFeatureSettings = (features: readonly PlannedFeature[] = []): FixedSettings =>
  Object.fromEntries(fixedSettingsOf(features).map(({ path, value }) => [path, value]));

/** Changes that the deployed features cannot take. */
export function fixedFeatureProblems(
  { features = [] }: Pick<Settings, "features">,
  {
    fixedSettings,
    urns,
  }: { readonly fixedSettings: FixedSettings; readonly urns: readonly string[] },
): readonly Problem[] {
  const running = features.filter(({ key }) => urns.some((urn) => featureKeyOf(urn) === key));
  return fixedSettingsOf(running).flatMap((setting) => {
    const { path, writtenAt, value, reason, steps, mayGrow } = setting;
    const deployed = fixedSettings[path];
    if (deployed === undefined || deployed === value) return [];
    if (mayGrow && Number(value) > Number(deployed)) return [];
    // In a new cluster, the claim must fit its surviving disk, which may not have reached the deployed size.
    if (setting.claim && !urns.some((urn) => urn.includes("$kubernetes:"))) return [];
    const found = `the running cluster has ${formatValue(deployed)}, got ${formatValue(value)}`;
    const message = `${found}; ${reason}.\n    to change it: ${steps}`;
    if (writtenAt === undefined) return [{ path, message, ...settingFix(path, deployed) }];
    const spelling = setting.spellings?.[deployed];
    const fix =
      spelling === undefined
        ? textFix(`undo the change of hybrid:${writtenAt}`)
        : editFix(`set hybrid:${writtenAt} to ${spelling}`);
    return [{ path: writtenAt, message, ...fix }];
  });
}

/** What stays when a feature is switched off. Its component stores the text, because that run has no plan of it. */
export function keptText(plan: Plan): string {
  const kept = objectsOf(plan)
    .filter(isKept)
    .map(({ kind, metadata }) => `${kind} ${qualifiedName(metadata)}`);
  const listed = kept.length === 0 ? "" : `Not deleted: ${kept.join(", ")}.`;
  return `${listed} ${plan.kept ?? ""}`.trim();
}

/**
 * One line for each feature that a run switches off, and for each part that it removes.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export const switchedOffNotes = (
  { features = [] }: Pick<Settings, "features">,
  resources: JsonObject,
): readonly string[] =>
  Object.entries(resources).flatMap(([urn, resource]) => {
    const section = featureKeyOf(urn);
    if (section === undefined) return [];
    const feature = features.find(({ key }) => key === section);
    const parts = objectAt(resource, "outputs", "keptParts");
    const removed = Object.keys(parts)
      .filter((name) => !Object.hasOwn(feature?.plan.keptParts ?? {}, name))
      .map((name) => `${aboutRemovalIn(section)} removes ${name}. ${textAt(parts, name)}`);
    if (feature !== undefined) return removed;
    const kept = textAt(resource, "outputs", "kept");
    return [`${aboutRemovalIn(section)} switches the feature off. ${kept}`.trim(), ...removed];
  });

/** The start of each warning about what a run removes of a feature. The plan guard finds these warnings by it. */
export const aboutRemovalIn = (key: string): string => `hybrid:${key}: this run`;
