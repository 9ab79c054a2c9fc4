import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";

/*
 * The generation of a state is the time `modified` of its root resource, in milliseconds. Pulumi sets that field only
 * when it creates the resource, and keeps it in every deployment, refresh, export and import.
 */

const isRoot = ({ type, parent }: StateResource): boolean => type === resourceType.stack && !parent;

/** 0 for a state that has never got one. */
export function generationOf({ deployment }: ExportedState): number {
  const { created, modified = "" } = deployment.resources.find(isRoot) ?? {};
  return modified === created ? 0 : Date.parse(modified) || 0;
}

/** When the first deployment of a stack began; NaN without one. */
export const creationOf = ({ deployment }: ExportedState): number =>
  Date.parse(deployment.resources.find(isRoot)?.created ?? "");

export function withGeneration(state: ExportedState, generation: number): ExportedState {
  const modified = new Date(generation).toISOString();
  const resources = state.deployment.resources.map((resource) =>
    isRoot(resource) ? { ...resource, modified } : resource,
  );
  return { ...state, deployment: { ...state.deployment, resources } };
}

/** A state that is ahead of its backups, but whose own backups succeed none of them. */
export const withNewLine = (state: ExportedState): ExportedState =>
  withGeneration(state, generationOf(state) + 1);
