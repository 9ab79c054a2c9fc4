import { binarySuffixes, parseQuantity } from "../../../base/quantity";

/** Minimum size of a Hetzner volume. */
export const minimumVolumeGb = 10;

/** Converts a Kubernetes quantity to GiB; undefined if it is invalid. */
export function claimedGib(size: unknown): number | undefined {
  const bytes = parseQuantity(size);
  return bytes === undefined ? undefined : bytes / binarySuffixes.Gi;
}

/** The billed GB of the Hetzner volume for a claim. The CSI driver rounds up to whole GiB, and Hetzner bills each as one GB. */
export const billedGb = (gib: number): number => Math.max(minimumVolumeGb, Math.ceil(gib));

/** `billedGb` for a Kubernetes quantity; undefined if it is invalid. */
export function volumeGb(size: unknown): number | undefined {
  const gib = claimedGib(size);
  return gib === undefined ? undefined : billedGb(gib);
}
