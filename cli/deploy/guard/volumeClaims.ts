import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { features } from "../../../platform/features";
import { setEnabledFeatures } from "../../../policies/engine/enabledFeatures";
import { hetznerUse } from "../../../policies/read/volumes/coverage";
import { programVolumes } from "../../../policies/read/volumes/programVolumes";
import { storedResource } from "../../../policies/read/volumes/storedResource";
import { volumeCosts } from "../../../policies/read/volumes/volumeCosts";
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

/** The allowances of a plan and the claims outside of them, as the policy pack prices them. */
export function requestedVolumes(plan: Plan, moment: "before" | "after"): readonly CostItems[] {
  const resources = readableResources(plan, moment);
  const volumes = programVolumes(resources);
  // The guard renders no chart, so it cannot tell which allowances are missing.
  return volumeCosts(hetznerUse(resources, volumes, []), volumes.doubts);
}
