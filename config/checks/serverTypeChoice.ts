import { hetznerPrices } from "../prices/hetzner";
import { serverPrice } from "../prices/lookup";
import { regionOf } from "../prices/regions";
import { type ServerType, serverTypes } from "../serverTypes";
import type { PartialSettings } from "./check";

export type TypeName = keyof typeof serverTypes;
export type Size = Pick<ServerType, "cores" | "memoryGiB">;

/**
 * The type for a VPS that is closest to a size, among those that its location sells and `hybrid:policy`
 * allows. Of two types of one size, the cheaper one.
 *
 * @param fits whether the pods and the volume of the VPS fit on a type
 */
export function closestType(
  { policy }: PartialSettings,
  location: string,
  size: Size,
  fits: (type: TypeName) => boolean,
): TypeName | undefined {
  const region = regionOf(location);
  const [best] = (Object.entries(serverTypes) as [TypeName, ServerType][])
    .filter(([, { soldIn }]) => region !== undefined && soldIn.includes(region))
    .filter(([name]) => (policy?.serverTypes?.includes(name) ?? true) && fits(name))
    .map(([name, { memoryGiB, cores }]) => ({
      name,
      euros: serverPrice(hetznerPrices, { serverType: name, location })?.euros,
      difference: Math.abs(memoryGiB - size.memoryGiB) * 100 + Math.abs(cores - size.cores),
    }))
    .toSorted(
      (one, other) =>
        one.difference - other.difference ||
        (one.euros ?? Number.MAX_VALUE) - (other.euros ?? Number.MAX_VALUE),
    );
  return best?.name;
}
