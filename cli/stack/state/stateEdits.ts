import type { PulumiCli } from "../../../base/pulumi/cli";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { isPlaceholder, type PreviewStep } from "./candidates";

/** Removes the placeholders of a preview and the internal `__defaults` of the provider. */
export function withoutPlaceholders(value: unknown): unknown {
  if (Array.isArray(value))
    return value.filter((item) => !isPlaceholder(item)).map(withoutPlaceholders);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key, part]) => key !== "__defaults" && !isPlaceholder(part))
      .map(([key, part]) => [key, withoutPlaceholders(part)]),
  );
}

export const withResources = (
  state: ExportedState,
  resources: readonly StateResource[],
): ExportedState => ({ ...state, deployment: { ...state.deployment, resources } });

/** Adds a resource of a preview, and its missing parent components, to a state. */
export function withResource(
  state: ExportedState,
  steps: readonly PreviewStep[],
  urn: string,
  entry: Partial<StateResource> = {},
): ExportedState {
  const planned = steps.find((step) => step.urn === urn)?.newState;
  if (planned === undefined || state.deployment.resources.some((resource) => resource.urn === urn))
    return state;
  const { type, parent, provider, custom = false } = planned;
  const { deployment } = parent === undefined ? state : withResource(state, steps, parent);
  const links = { ...(parent && { parent }), ...(provider && { provider }) };
  return withResources(state, [...deployment.resources, { urn, type, custom, ...links, ...entry }]);
}

/** Changes fields of resources, by URN. */
export function withChanges(
  state: ExportedState,
  changes: ReadonlyMap<string, Partial<StateResource>>,
): ExportedState {
  const resources = state.deployment.resources.map((resource) => ({
    ...resource,
    ...changes.get(resource.urn),
  }));
  return withResources(state, resources);
}

/** The plugins start the error of a failed update with the same word. */
const unrecordedUpdate = "updating: a cancelled run may have changed this resource";

/** The engine updates a resource with an error even if its inputs are unchanged. */
export const withRepeatedUpdates = (state: ExportedState, urns: readonly string[]): ExportedState =>
  withChanges(state, new Map(urns.map((urn) => [urn, { initErrors: [unrecordedUpdate] }])));

export const isRepeated = ({ initErrors = [] }: StateResource): boolean =>
  initErrors.includes(unrecordedUpdate);

/** Reads only these resources, because another site may not respond. */
export const refreshArguments = (urns: readonly string[]): readonly string[] => [
  "refresh",
  "--yes",
  "--skip-preview",
  ...urns.flatMap((urn) => ["--target", urn]),
];

export const refresh = (pulumi: PulumiCli, resources: readonly { readonly urn: string }[]) =>
  pulumi.run(refreshArguments(resources.map(({ urn }) => urn)));
