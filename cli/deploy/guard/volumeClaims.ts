import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { features } from "../../../features";
import { setEnabledFeatures } from "../../../policies/engine/enabledFeatures";
import { programVolumes, volumeCosts } from "../../../policies/read/volumes/programVolumes";
import { storedResource } from "../../../policies/read/volumes/storedResource";
import { isRetained, type Plan } from "./plan";

/** The resources of a plan for the readers of the policy pack. */
export function readableResources(
  { resources }: Plan,
  moment: "before" | "after",
): readonly ReturnType<typeof storedResource>[] {
  const enabled = Object.entries(features).filter(([key]) =>
    resources.some(({ type }) => type === `hybrid:feature:${key}`),
  );
  setEnabledFeatures(
    new Map(enabled.map(([key, { charts }]) => [key, { charts, own: undefined }])),
  );
  return resources.flatMap((resource) => {
    const state = isRetained(resource) ? resource.before : resource[moment];
    return state ? storedResource(resource.urn, state) : [];
  });
}

/** The Hetzner volumes that a plan requests from Kubernetes, as the policy pack counts them. */
export const requestedVolumes = (plan: Plan, moment: "before" | "after"): readonly CostItems[] =>
  volumeCosts(programVolumes(readableResources(plan, moment), plan.statedVolumes ?? []));
