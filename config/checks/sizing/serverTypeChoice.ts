import { hetznerPrices } from "../../model/cost/hetznerPrices";
import { serverPrice } from "../../model/cost/lookup";
import { regionOf } from "../../model/cost/regions";
import { type ServerType, serverTypes } from "../../sections/values/serverTypes";
import type { PartialSettings } from "../common/check";

export type TypeName = keyof typeof serverTypes;
export type Size = Pick<ServerType, "cores" | "memoryGiB">;

/** The types that a location sells, `hybrid:policy` allows, and that fit. The cheapest is first. */
export function fittingTypes(
  { policy }: PartialSettings,
  location: string,
  fits: (type: TypeName) => boolean,
): readonly TypeName[] {
  const region = regionOf(location);
  const euros = (serverType: TypeName): number =>
    serverPrice(hetznerPrices, { serverType, location })?.euros ?? Number.MAX_VALUE;
  return (Object.entries(serverTypes) as [TypeName, ServerType][])
    .filter(([, { soldIn }]) => region !== undefined && soldIn.includes(region))
    .map(([name]) => name)
    .filter((name) => (policy?.serverTypes?.includes(name) ?? true) && fits(name))
    .toSorted((left, right) => euros(left) - euros(right));
}

/**
 * The one of `fittingTypes` that is closest to a size. Of two types of one size, the cheaper one.
 *
 * @param fits whether the pods and the volume of the VPS fit on a type
 */
export function closestType(
  settings: PartialSettings,
  location: string,
  size: Size,
  fits: (type: TypeName) => boolean,
): TypeName | undefined {
  const difference = (name: TypeName): number => {
    const { memoryGiB, cores } = serverTypes[name];
    return Math.abs(memoryGiB - size.memoryGiB) * 100 + Math.abs(cores - size.cores);
  };
  return fittingTypes(settings, location, fits).toSorted(
    (left, right) => difference(left) - difference(right),
  )[0];
}
