import type { PriceRegion } from "./priceTable";

const regions: Readonly<Record<string, PriceRegion>> = {
  fsn1: "eu",
  nbg1: "eu",
  hel1: "eu",
  ash: "us",
  hil: "us",
  sin: "ap",
};

/** The price region of a Hetzner location; undefined if the location is unknown. */
export const regionOf = (location: string): PriceRegion | undefined =>
  Object.hasOwn(regions, location) ? regions[location] : undefined;
