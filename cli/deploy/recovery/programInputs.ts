import type { ExportedState } from "../../../config/pulumi/state";
import type { Candidate } from "../../stack/state/candidates";

/** Replaces the inputs of imported resources in a state by those of the program. */
export function withProgramInputs(
  state: ExportedState,
  imported: readonly Candidate[],
): ExportedState {
  const { resources } = state.deployment;
  const updated = resources.map((resource) => {
    const candidate = imported.find(({ urn }) => urn === resource.urn);
    if (candidate === undefined) return resource;
    return { ...resource, inputs: { ...resource.inputs, ...candidate.inputs } };
  });
  return { ...state, deployment: { ...state.deployment, resources: updated } };
}
