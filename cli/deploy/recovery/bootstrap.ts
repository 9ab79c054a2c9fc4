import type { ExportedState } from "../../../base/pulumi/state";
import { type Candidate, isPlaceholder, type PreviewStep } from "../../stack/state/candidates";
import { withResource } from "../../stack/state/stateEdits";
import { clientConfiguration, talosProvider } from "./machineSecrets";

export const isBootstrap = ({ lookup }: Candidate): boolean => lookup.by === "bootstrap";

/** Without it, the plugin takes the outputs for an older format. */
const meta = { __meta: JSON.stringify({ schema_version: "1" }) };

/** Adds the bootstrap of a running cluster to a state. The provider rejects an import, which has no credentials. */
export function withBootstrap(
  state: ExportedState,
  steps: readonly PreviewStep[],
  bootstrap: Candidate,
  id: string,
): ExportedState {
  const { resources } = state.deployment;
  // The preview masks the credentials.
  const inputs = { ...bootstrap.inputs, clientConfiguration: clientConfiguration(resources) };
  const outputs = { id, endpoint: bootstrap.inputs["node"], ...inputs, ...meta };
  const planned = steps.find(({ urn }) => urn === bootstrap.urn)?.newState?.provider;
  // In a rebuilt state, the default provider can have another name than in the program.
  const provider = isPlaceholder(planned) ? talosProvider(resources) : planned;
  return withResource(state, steps, bootstrap.urn, {
    id,
    inputs,
    outputs,
    ...(provider && { provider }),
  });
}
