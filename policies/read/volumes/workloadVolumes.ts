import type { ResourceValidationArgs } from "@pulumi/policy";
import { gibOf, mountedClaims } from "../programClaims";
import type { Workload } from "../workloadTypes";
import { type Place, placeOfClaim, storageClassesOf } from "./classes";

export interface WorkloadVolumes {
  /** Undefined for an existing volume, and for a class outside of the program. */
  readonly place: Place | undefined;
  /** Of all replicas. Throws if it is unknown. */
  readonly gib: () => number;
}

/** The claims of the program that a workload creates or mounts. */
export function volumesOf(
  workload: Workload,
  inputs: readonly ResourceValidationArgs[],
): readonly WorkloadVolumes[] {
  const mounted = mountedClaims(workload, inputs).filter(({ spec }) => spec !== undefined);
  const distinct = new Map(mounted.map(({ name, spec }) => [name, { spec, count: 1 }]));
  const claims = [...distinct.values(), ...workload.claims()];
  if (claims.length === 0) return [];
  const classes = storageClassesOf(inputs);
  return claims.map(({ spec, count }) => ({
    place: placeOfClaim(spec, classes),
    gib: () => count * (gibOf(spec) ?? 0),
  }));
}
