import type { Condition, CustomObject } from "./live";

/** A source, a `Kustomization` or a `HelmRelease` of toolkit.fluxcd.io. They share these fields. */
export type FluxObject = CustomObject<{
  spec: { suspend: boolean };
  status: { conditions: Condition[] };
}>;
