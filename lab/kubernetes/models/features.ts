import { featureFile } from "../../../platform/plans/featureFile";
import { features } from "../../../platform/features";
import type { ChartModel, FeatureLab } from "./model";

/** What the `lab.ts` of a feature adds to one of its charts. */
export const featureExtras = (key: string, chart: string): FeatureLab[string] =>
  (featureFile(key, "lab") as FeatureLab | undefined)?.[chart] ?? {};

/** The model of a feature's chart; undefined for other charts. */
export function featureChartModel(name: string): ChartModel | undefined {
  for (const [key, { charts }] of Object.entries(features)) {
    const entry = charts.find((chart) => chart.name === name);
    if (entry !== undefined) return { entry, extras: featureExtras(key, name) };
  }
  return undefined;
}
