import * as pulumi from "@pulumi/pulumi";
import { stateReader } from "./cli";
import { type JsonObject, objectAt, textAt } from "../json";
import { hasEngine, ofRun } from "./run";

/** Undefined under mocks without an organization, which have no state. */
function qualifiedStackName(): string | undefined {
  try {
    return `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  } catch {
    return undefined;
  }
}

/**
 * A `StackReference` would copy all outputs into the state. It would also miss each resource that no output
 * describes, such as those that a partial destroy has left.
 */
async function readState(): Promise<JsonObject> {
  const stackName = qualifiedStackName();
  if (stackName === undefined) return {};
  const result = (await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", {
    stackName,
  })) as JsonObject | undefined;
  return objectAt(result, "outputs");
}

/** Type and outputs of each resource in the state of this stack, by URN. Secrets are in clear. Reads the backend once in a run. */
export const deployedResources: () => Promise<JsonObject> = ofRun(readState);

const exported = ofRun(() => {
  const stack = qualifiedStackName();
  return { resources: stack === undefined || !hasEngine() ? [] : stateReader(stack)() };
});

/**
 * The resources with their inputs, for code that cannot wait. It asks the CLI once in a run. Empty under mocks, and
 * undefined if the CLI fails.
 */
export const exportedResources = (): readonly JsonObject[] | undefined => exported().resources;

/**
 * URNs of the protected resources in the state of this stack. The engine returns no options, so this asks the CLI. If
 * that fails, the result is empty: the engine also enforces each protection itself.
 */
export const protectedUrns = (): ReadonlySet<string> =>
  new Set(
    exportedResources()?.flatMap((resource) =>
      resource["protect"] ? [textAt(resource, "urn")] : [],
    ),
  );
