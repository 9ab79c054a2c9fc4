import type { Chart } from "../../catalog";
import type { Feature } from "../../platform/plans/feature";

/** What the rules know of an enabled feature. Its plan is not among it, so they check the program independently. */
export type DeclaredFeature = Pick<Feature, "charts" | "privileges"> & {
  /** Its section of the stack file; undefined if that is invalid, which the program reports. */
  readonly own: unknown;
};

/** Set when the pack gets the configuration of its stack. */
let enabled: ReadonlyMap<string, DeclaredFeature> = new Map();

export function setEnabledFeatures(features: ReadonlyMap<string, DeclaredFeature>): void {
  enabled = features;
}

/** Undefined if the feature is off. */
export const enabledFeature = (key: string): DeclaredFeature | undefined => enabled.get(key);

/** The entry of a chart that an enabled feature can install. */
export const featureChart = (name: string): Chart | undefined =>
  [...enabled.values()].flatMap(({ charts }) => charts).find((chart) => chart.name === name);
