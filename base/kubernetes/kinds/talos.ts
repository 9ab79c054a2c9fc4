import type { CustomObject } from "./live";

/** A `ServiceAccount` of talos.dev/v1alpha1. */
export type TalosServiceAccount = CustomObject<{
  status: { failureReason: string };
}>;
