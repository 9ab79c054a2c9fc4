import type { HetznerCollection } from "../../stack/state/candidates";

/** Finds the ID of a Hetzner resource by its name, or of a primary IP by its address. */
export type FindNumber = (
  collection: HetznerCollection,
  value: string,
  field?: "ip" | "name",
) => Promise<number | undefined>;
