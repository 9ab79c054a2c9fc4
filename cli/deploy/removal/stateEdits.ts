import type { ExportedState } from "../../../config/base/pulumi/state";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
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
  const left = state.deployment.resources.filter((one) => !removedKeys.has(referenceOf(one)));
  const urns = new Set(left.map(({ urn }) => urn));
  const keptUrns = new Set(kept.map(({ urn }) => urn));
  const root = left.find(({ type }) => type === resourceType.stack)?.urn;
  const resources = left.map((one) =>
    linkedOnlyTo(keptKeys.has(referenceOf(one)) ? keptUrns : urns, one, root),
  );
  return { ...state, deployment: { ...state.deployment, resources, pending_operations: [] } };
}

/** Removes the providers that no resource uses, with their tokens. */
export function withoutUnusedProviders(state: ExportedState): ExportedState {
  const { resources } = state.deployment;
  const used = new Set(resources.map(({ provider }) => provider));
  return without(
    state,
    resources.filter((one) => isProvider(one) && !used.has(referenceOf(one))),
  );
}

/** The provider sends its requests to the host in the state. @param hosts by URN */
export function withHosts(state: ExportedState, hosts: ReadonlyMap<string, string>): ExportedState {
  const resources = state.deployment.resources.map((one) => {
    const nodeName = hosts.get(one.urn);
    if (nodeName === undefined) return one;
    return { ...one, inputs: { ...one.inputs, nodeName }, outputs: { ...one.outputs, nodeName } };
  });
  return withResources(state, resources);
}
