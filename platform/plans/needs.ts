import { needsFeature } from "./appNeeds";
import { isOn } from "../apps/model/readyMadeSettings";
import { scalesToZero } from "../apps/model/scaleToZero";
import type { Settings } from "../../config/sections/settings";
import { valueAt } from "../../base/values";
import type { ResolvedApp } from "../apps/model/app";
import { featureListOf } from "../apps/model/inCode";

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
      [app, ...sleeping].some((candidate) => keys.some((key) => isOn(valueAt(candidate, key))))
    );
  });
}
