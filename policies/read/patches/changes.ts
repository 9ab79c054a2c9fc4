import type { ResourceValidationArgs } from "@pulumi/policy";
import { merged } from "./merged";

/** A `…Patch` resource whose target the program declares. */
export interface AppliedPatch {
  /** The subject of the object or of the chart's workload. For a node, its host name. */
  readonly target: string;
  /** Such as `the patch 'replicas'`. */
  readonly shown: string;
  readonly urn: string;
  readonly object: unknown;
}

/** What the rest of the program does to the objects of a resource. */
interface Changes {
  readonly patches: readonly AppliedPatch[];
  /** The subjects of the objects for which another resource stands. */
  readonly replaced: readonly string[];
}

const unchanged: Changes = { patches: [], replaced: [] };

export const changesOf = (resource: ResourceValidationArgs): Changes =>
  (resource as { readonly changes?: Changes }).changes ?? unchanged;

/** The resource with further changes. */
export function withChanges(
  resource: ResourceValidationArgs,
  { patches = [], replaced = [] }: Partial<Changes>,
): ResourceValidationArgs {
  if (patches.length + replaced.length === 0) return resource;
  const before = changesOf(resource);
  const changes: Changes = {
    patches: [...before.patches, ...patches],
    replaced: [...before.replaced, ...replaced],
  };
  // The readers cache their results by `props`.
  const changed = { ...resource, props: new Proxy(resource.props, {}), changes };
  return changed;
}

export const patchesOn = (
  resource: ResourceValidationArgs,
  target: string,
): readonly AppliedPatch[] =>
  changesOf(resource).patches.filter((patch) => patch.target === target);

export const afterPatches = (object: unknown, patches: readonly AppliedPatch[]): unknown =>
  patches.reduce((patched, patch) => merged(patched, patch.object), object);
