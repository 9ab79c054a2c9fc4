import { needsFeature } from "../features/appNeeds";
import { isOn } from "../planning/readyMadeSettings";
import { scalesToZero } from "../planning/scaleToZero";
import type { Settings } from "../schema";
import { valueAt } from "../values";
import type { ResolvedApp } from "./app";
import { featureListOf } from "./inCode";

/** For each enabled feature, whether an application is deployed after it. */
export function featuresUsedBy(
  { entry, app, extensions }: Omit<ResolvedApp, "path">,
  settings: Settings,
): readonly boolean[] {
  // A policy in Knative's namespace admits the caller of a sleeping application.
  const sleeping = settings.apps.filter(
    (other) => scalesToZero(other) && app.calls.includes(other.name),
  );
  return (settings.features ?? []).map((feature) => {
    const keys = Object.keys(featureListOf(settings)[feature.key]?.appKeys ?? {});
    return (
      needsFeature(entry, feature) ||
      extensions.some(({ key }) => key === feature.key) ||
      [app, ...sleeping].some((one) => keys.some((key) => isOn(valueAt(one, key))))
    );
  });
}
