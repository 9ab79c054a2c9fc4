import type { Chart } from "../../catalog";
import type { Feature, Features } from "../../platform/plans/feature";

/** What the rules know of an enabled feature. Its plan is not among it, so they check the program independently. */
export type DeclaredFeature = Pick<Feature, "charts" | "privileges"> & {
  /** Its section of the stack file; undefined if that is invalid, which the program reports. */
  readonly own: unknown;
};

/** Set when the pack gets the configuration of its stack. */
let enabled: ReadonlyMap<string, DeclaredFeature> = new Map();

let list: Features = {};

/** @param all the features that the cluster of a program can enable later */
export function setEnabledFeatures(
  features: ReadonlyMap<string, DeclaredFeature>,
  all: Features = {},
): void {
  [enabled, list] = [features, all];
}

export function declaredFeature(feature: Feature, own: unknown): DeclaredFeature {
  const isUnused = own !== undefined && feature.usesCharts?.(own) === false;
  return { charts: isUnused ? [] : feature.charts, privileges: feature.privileges ?? {}, own };
}

/** Enables the features of settings in code. @param sections the validated section of each */
export function enableFeatures(sections: Readonly<Record<string, unknown>>): void {
  const entries = Object.entries(list).filter(([key]) => key in sections);
  enabled = new Map(
    entries.map(([key, feature]) => [key, declaredFeature(feature, sections[key])]),
  );
}

/** Undefined if the feature is off. */
export const enabledFeature = (key: string): DeclaredFeature | undefined => enabled.get(key);

/** The entry of a chart that an enabled feature can install. */
export const featureChart = (name: string): Chart | undefined =>
  [...enabled.values()].flatMap(({ charts }) => charts).find((chart) => chart.name === name);
