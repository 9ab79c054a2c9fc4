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
 * A `StackReference` would copy all outputs into the state. It would also miss the resources of an earlier release,
 * and those that a partial destroy has left.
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

/** The engine returns no options of resources, so this asks the CLI. If that fails, the result is empty. */
const urnsWith = (option: "protect" | "retainOnDelete"): ReadonlySet<string> =>
  new Set(
    exportedResources()?.flatMap((resource) => (resource[option] ? [textAt(resource, "urn")] : [])),
  );

/** URNs of the protected resources in the state of this stack. The engine also enforces each protection itself. */
export const protectedUrns = (): ReadonlySet<string> => urnsWith("protect");

/** URNs of the resources that are known to stay when the program no longer declares them. */
export const retainedUrns = (): ReadonlySet<string> => urnsWith("retainOnDelete");
