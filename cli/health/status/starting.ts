import type { Cause } from "./placementCause";

/** Volumes are attached and nodes are chosen within this time. */
export const settlingSeconds = 60;

/** A cause that belongs to a normal start, and passes by itself. */
export const startingCause = (cause: string, detail?: string): Cause => ({
  kind: "starting",
  cause,
  detail,
  next: "wait, then hybrid status",
});
