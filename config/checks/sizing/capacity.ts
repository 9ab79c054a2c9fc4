import type { Check, PartialSettings } from "../common/check";
import { homeAppMemory, homeMemory } from "./homeMemory";
import { vpsMemory } from "./vpsMemory";

/** The settings without the memory that later releases have added to a feature. */
const withFirstSizes = (settings: PartialSettings): PartialSettings => ({
  ...settings,
  features: (settings.features ?? []).map((feature) => {
    const pods = feature.plan.pods?.map((pod) => ({ ...pod, size: pod.firstSize ?? pod.size }));
    return pods ? { ...feature, plan: { ...feature.plan, pods } } : feature;
  }),
});

const shortages: Check = (settings) =>
  [vpsMemory, homeMemory, homeAppMemory].flatMap((check) => check(settings));

/** Checks the memory of all nodes. A shortage that only the growth of a feature causes is a warning. */
export const memoryCapacity: Check = (settings) => {
  const found = shortages(settings);
  if (found.length === 0 || shortages(withFirstSizes(settings)).length > 0) return found;
  return found.map((problem) => ({ ...problem, isWarning: true }));
};
