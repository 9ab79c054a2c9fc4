import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { features } from "../../../features";
import { setEnabledFeatures } from "../../../policies/engine/enabledFeatures";
import { programVolumes, volumeCosts } from "../../../policies/read/volumes/programVolumes";
import { storedResource } from "../../../policies/read/volumes/storedResource";
import { isRetained, type Plan } from "./plan";

/** The Hetzner volumes that a plan requests from Kubernetes, as the policy pack counts them. */
export function requestedVolumes(
  { resources, statedVolumes = [] }: Plan,
  moment: "before" | "after",
): readonly CostItems[] {
  const enabled = Object.entries(features).filter(([key]) =>
    resources.some(({ type }) => type === `hybrid:feature:${key}`),
  );
  setEnabledFeatures(
    new Map(enabled.map(([key, { charts }]) => [key, { charts, own: undefined }])),
  );
  const stored = resources.flatMap((resource) => {
    const state = isRetained(resource) ? resource.before : resource[moment];
    return state ? storedResource(resource.urn, state) : [];
  });
  return volumeCosts(programVolumes(stored, statedVolumes));
}
