import type { PartialSettings } from "../../config/checks/common/check";
import { checkChart } from "../../config/checks/services/helmValues";
import { removalFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import type { EnabledFeature } from "./enabled";
import type { Features } from "./feature";

/** As `helmValues`, for the charts of features. Values of a chart that is not installed get a warning. */
export function featureHelmValues(
  { helmValues: values = {}, features: planned = [] }: PartialSettings,
  enabled: readonly EnabledFeature[],
  features: Features = {},
): readonly Problem[] {
  const installed = planned
    .flatMap(({ plan }) => plan.releases ?? [])
    .map(({ chart }) => chart.name);
  const all = Object.values(features).flatMap((feature) => feature.charts);
  return [...new Map(all.map((chart) => [chart.name, chart]))].flatMap(([name, chart]) => {
    if (values[name] === undefined) return [];
    const owners = Object.entries(features)
      .filter(([, feature]) => feature.charts.some((ofFeature) => ofFeature.name === name))
      .map(([key]) => key);
    const on = enabled.filter(({ key }) => owners.includes(key));
    const isUndecided = on.some(({ key }) => !planned.some((feature) => feature.key === key));
    if (isUndecided || installed.includes(name)) return checkChart(chart, values[name]);
    const path = `helmValues.${name}`;
    const message =
      on[0] === undefined
        ? `has no effect without hybrid:${owners.join(" or hybrid:")}`
        : `has no effect, because hybrid:${on[0].key} does not install this chart with its settings`;
    return [{ path, message, ...removalFix(path), isWarning: true }];
  });
}
