import { allowanceBillables } from "../../../config/model/cost/allowanceCost";
import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { billedGb } from "../../../config/model/cost/quantity";
import type { HetznerUse } from "./coverage";
import type { OpenVolumes, Volumes } from "./programVolumes";

function costItemsOf({ resource, count, gib }: Volumes): CostItems {
  const name = count === 1 ? `of ${resource.name}` : `of ${resource.name} ×${count}`;
  if (gib === undefined) return { billables: [], unknown: [`size of the volume ${name}`] };
  return { billables: [{ kind: "volume", name, sizeGb: billedGb(gib) * count }], unknown: [] };
}

/** The items of the bill for the volumes that Kubernetes creates at Hetzner. */
export function volumeCosts(
  { allowances, claims, isEnforced }: HetznerUse,
  doubts: readonly OpenVolumes[],
): readonly CostItems[] {
  // A volume without a size has an item of its own.
  const uncounted = (isEnforced ? [] : doubts)
    .filter(({ canCost, isOfSize }) => canCost && !isOfSize)
    .map(({ resource }) => `volumes that ${resource.name} may claim`);
  return [
    { billables: allowanceBillables(allowances), unknown: [] },
    ...claims.map(costItemsOf),
    { billables: [], unknown: [...new Set(uncounted)] },
  ];
}
