import { withFeatureKeys } from "../apps/model/featureKeys";
import { cleanForm } from "../../config/sections/values/cleanForm";
import { changesFix, editFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import type { CoreSettings } from "../../config/sections/settings";
import type { SecretSpec } from "../../config/names/coreSecrets";
import { type ValidParts, validParts } from "../../config/sections/values/validParts";
import { valueAt } from "../../base/values";
import type { Feature, Features } from "./feature";
import { relationsOf } from "./relations";
import { smallestSection } from "../settings/schema";

type Sections = Readonly<Record<string, unknown>>;

/** A feature that a stack file enables. */
export interface EnabledFeature {
  readonly key: string;
  readonly feature: Feature;
  /** Its section as it is written. */
  readonly written: unknown;
  /** The keys of the features that it needs. */
  readonly needs: readonly string[];
}

/** The key of a feature that another one needs. @throws Error if the list does not have it */
function keyOf(needed: Feature, features: Features): string {
  const key = Object.keys(features).find((candidate) => features[candidate] === needed);
  if (key !== undefined) return key;
  throw new Error(
    `platform/features/index.ts: expected the feature "${needed.title}", which another one needs, got none. Fix: add its line`,
  );
}

/** All that a feature needs, each after its own needs. */
const needsOf = (feature: Feature, written?: unknown): readonly Feature[] =>
  relationsOf(feature, written).needs.flatMap((needed) => [...needsOf(needed), needed]);

/** The sections, with an empty one for each feature that only an application or another feature enables. */
export function withRequestedSections(sections: Sections, features: Features = {}): Sections {
  const apps: readonly unknown[] = Array.isArray(sections["apps"]) ? sections["apps"] : [];
  const isRequested = ({ appKeys = {} }: Feature): boolean =>
    Object.keys(appKeys).some((key) => apps.some((app) => (valueAt(app, key) ?? false) !== false));
  const entries = Object.entries(features);
  const needed = entries
    .filter(([key]) => sections[key] !== undefined)
    .flatMap(([key, feature]) => needsOf(feature, sections[key]));
  const isImplied = (feature: Feature): boolean =>
    needed.includes(feature) && relationsOf(feature).isImplied;
  const added = entries
    .filter(
      ([key, feature]) =>
        sections[key] === undefined && (isRequested(feature) || isImplied(feature)),
    )
    .map(([key]) => [key, {}] as const);
  const all = { ...sections, ...Object.fromEntries(added) };
  // An added section has its own needs.
  return added.length === 0 ? all : withRequestedSections(all, features);
}

/** The enabled features, each after those that it needs. */
export function enabledFeatures(
  input: Sections,
  features: Features = {},
): readonly EnabledFeature[] {
  const sections = withRequestedSections(withFeatureKeys(input, features), features);
  const ordered = Object.entries(features).flatMap(([key, feature]) => [
    ...needsOf(feature, sections[key]),
    feature,
  ]);
  return [...new Set(ordered)]
    .map((feature) => {
      const key = keyOf(feature, features);
      return {
        key,
        feature,
        written: sections[key],
        needs: relationsOf(feature, sections[key]).needs.map((needed) => keyOf(needed, features)),
      };
    })
    .filter(({ written }) => written !== undefined);
}

/** The features whose section matches its schema, each with the parsed section. */
export const withSections = (
  enabled: readonly EnabledFeature[],
): readonly (EnabledFeature & { readonly own: unknown })[] =>
  enabled.flatMap((enabledFeature) => {
    const { schema } = enabledFeature.feature;
    const { success, data: own } = schema.safeParse(cleanForm(schema, enabledFeature.written));
    return success ? [{ ...enabledFeature, own }] : [];
  });

/** The valid parts of a section; undefined if it is not even a map. */
const validOwn = ({ feature, written }: EnabledFeature): unknown =>
  validParts(feature.schema, written);

/** The secrets that the enabled features need, also if other parts of their sections are invalid. */
export const neededSecrets = (enabled: readonly EnabledFeature[]): readonly SecretSpec[] =>
  enabled.flatMap((enabledFeature) =>
    (enabledFeature.feature.secrets ?? []).filter((secret) => {
      const own = validOwn(enabledFeature);
      return own !== undefined && (secret.isNeeded?.(own) ?? true);
    }),
  );

/** Warns of each secret that is set, but that the section of its feature does not use. */
export const unusedSecrets = (
  enabled: readonly EnabledFeature[],
  isSet: (key: string) => boolean,
): readonly Problem[] =>
  enabled.flatMap((enabledFeature) =>
    (enabledFeature.feature.secrets ?? [])
      .filter((secret) => isSet(secret.key) && !neededSecrets([enabledFeature]).includes(secret))
      .map(({ key, description }) => ({
        path: key,
        message: `has no effect with these settings of hybrid:${enabledFeature.key}. ${description}`,
        ...changesFix([{ path: key }], `complete hybrid:${enabledFeature.key}`),
        isWarning: true,
      })),
  );

/** The sections that enabled features need, and that the stack file does not have. */
export function missingNeeds(
  enabled: readonly EnabledFeature[],
  features: Features = {},
): readonly Problem[] {
  return [...new Set(enabled.flatMap(({ feature, written }) => needsOf(feature, written)))]
    .filter((needed) => !enabled.some(({ feature }) => feature === needed))
    .map((needed): Problem => {
      const path = keyOf(needed, features);
      const users = enabled.filter(({ feature, written }) =>
        needsOf(feature, written).includes(needed),
      );
      return {
        path,
        message: `is missing, expected this section because of ${users.map(({ key }) => `hybrid:${key}`).join(" and ")}`,
        cause: "missing",
        ...editFix(`add a section such as hybrid:${path}: ${smallestSection(needed)}`),
      };
    });
}

/** What the `check` of a feature finds. */
export function ownProblems(
  enabled: EnabledFeature,
  core: ValidParts<CoreSettings>,
  all: readonly EnabledFeature[] = [enabled],
): readonly Problem[] {
  const keys = all.map(({ key }) => key);
  const written = Object.fromEntries(
    all.map((enabledFeature) => [enabledFeature.key, enabledFeature.written]),
  );
  const own = validOwn(enabled);
  return own === undefined ? [] : (enabled.feature.check?.(own, core, keys, written) ?? []);
}
