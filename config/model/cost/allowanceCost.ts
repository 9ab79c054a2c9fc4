import { type Allowance, allowanceKey, type Room, totalRooms } from "../storage/allowances";
import type { Billable } from "./billable";
import { billedGb, minimumVolumeGb } from "./quantity";

/**
 * The most that claims can cost within a room: one claim takes the whole size, and each other gets the smallest volume.
 *
 * @param exactClaims they share the quota, so they can take the size instead. The driver rounds each of them up.
 */
function mostExpensiveGb({ count, totalGiB }: Room, exactClaims: number): number {
  if (totalGiB === 0) return 0;
  if (exactClaims > 0) return count * minimumVolumeGb + totalGiB + exactClaims - 1;
  return count === 0 ? 0 : (count - 1) * minimumVolumeGb + billedGb(totalGiB);
}

/** @param allowances of one namespace and class, which share a quota */
function billablesOfQuota(allowances: readonly Allowance[]): readonly Billable[] {
  const exact = allowances.flatMap(({ owner, sizesGiB = [] }) =>
    sizesGiB.map((gib): Billable => ({
      kind: "volume",
      name: `of ${owner}`,
      sizeGb: billedGb(gib),
    })),
  );
  const [room] = totalRooms(allowances.filter(({ sizesGiB }) => sizesGiB === undefined));
  const sizeGb = room ? mostExpensiveGb(room, exact.length) : 0;
  if (room === undefined || sizeGb === 0) return exact;
  const { count, totalGiB } = room;
  return [...exact, { kind: "allowance", name: allowanceKey(room), count, totalGiB, sizeGb }];
}

/**
 * The items of the bill for allowances, in the order of their namespaces. The claims of applications and features have
 * their exact size. Every other allowance has its most expensive use.
 */
export function allowanceBillables(allowances: readonly Allowance[]): readonly Billable[] {
  const keys = [...new Set(allowances.map(allowanceKey))].toSorted();
  return keys.flatMap((key) =>
    billablesOfQuota(allowances.filter((allowance) => allowanceKey(allowance) === key)),
  );
}
