import type { ExportedState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isProvider, referenceOf, type Resource } from "../../stack/state/resources";
import { withResources } from "../../stack/state/stateEdits";

/** The engine refuses a link to a resource that the state lacks, and the deletion of one that another needs. */
function linkedOnlyTo(urns: ReadonlySet<string>, resource: Resource, root?: string): Resource {
  const { dependencies, propertyDependencies, deletedWith, replaceWith, parent, ...rest } =
    resource;
  const known = (some: readonly string[] | null): readonly string[] =>
    (some ?? []).filter((urn) => urns.has(urn));
  const ofProperties = Object.entries(propertyDependencies ?? {}).map(
    ([key, some]) => [key, known(some)] as const,
  );
  const newParent = parent === undefined || urns.has(parent) ? parent : root;
  return {
    ...rest,
    ...(newParent !== undefined && { parent: newParent }),
    ...(dependencies && { dependencies: known(dependencies) }),
    ...(propertyDependencies && { propertyDependencies: Object.fromEntries(ofProperties) }),
    ...(deletedWith !== undefined && urns.has(deletedWith) && { deletedWith }),
    ...(replaceWith && { replaceWith: known(replaceWith) }),
  };
}

/**
 * Removes resources and the pending operations from a state.
 *
 * @param kept lose their links to all other resources
 */
export function without(
  state: ExportedState,
  removed: readonly Resource[],
  kept: readonly Resource[] = [],
): ExportedState {
  const removedKeys = new Set(removed.map(referenceOf));
  const keptKeys = new Set(kept.map(referenceOf));
  const left = state.deployment.resources.filter(
    (resource) => !removedKeys.has(referenceOf(resource)),
  );
  const urns = new Set(left.map(({ urn }) => urn));
  const keptUrns = new Set(kept.map(({ urn }) => urn));
  const root = left.find(({ type }) => type === resourceType.stack)?.urn;
  const resources = left.map((resource) =>
    linkedOnlyTo(keptKeys.has(referenceOf(resource)) ? keptUrns : urns, resource, root),
  );
  return { ...state, deployment: { ...state.deployment, resources, pending_operations: [] } };
}

/** Removes the providers that no resource uses, with their tokens. */
export function withoutUnusedProviders(state: ExportedState): ExportedState {
  const { resources } = state.deployment;
  const used = new Set(resources.map(({ provider }) => provider));
  return without(
    state,
    resources.filter((resource) => isProvider(resource) && !used.has(referenceOf(resource))),
  );
}

/** The provider sends its requests to the host in the state. @param hosts by URN */
export function withHosts(state: ExportedState, hosts: ReadonlyMap<string, string>): ExportedState {
  const resources = state.deployment.resources.map((resource) => {
    const nodeName = hosts.get(resource.urn);
    if (nodeName === undefined) return resource;
    return {
      ...resource,
      inputs: { ...resource.inputs, nodeName },
      outputs: { ...resource.outputs, nodeName },
    };
  });
  return withResources(state, resources);
}
