import * as pulumi from "@pulumi/pulumi";
import { setMocks } from "../../components/shared/run/mocks";
import type { Features } from "../../platform/plans/feature";
import { type JsonObject, templateText } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { features } from "../../platform/features";
import { configOf, dummyStackFile } from "../../simulation/engine/dummyStack";
import { stackMocks } from "./featureExamples";
import { type Simulation, unwrapSecret } from "./record";
import { recordRequests } from "./recordProgram";

/** A resource of a provider, with its secrets in clear. */
export interface Rendered {
  readonly type: string;
  readonly name: string;
  readonly inputs: JsonObject;
  /** Each as `type::name`, the outermost first, without the stack. */
  readonly parents: readonly string[];
  /** Each as `type::name`, with the dependencies of the parents. */
  readonly dependsOn: readonly string[];
}

export interface RenderOptions {
  /** Of the new primary IPs. */
  readonly addresses?: readonly string[];
  /** By their key with its namespace, in place of dummies. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Override the computed outputs of a resource. */
  readonly outputs?: Simulation["outputs"];
  /** Those that `program` has. */
  readonly features?: Features;
}

/**
 * Runs the whole program for a stack file with dummy secrets, against mocks. It also works without Jest.
 *
 * @param program `hybridStack` of this or of another release
 * @returns each resource after those that it depends on
 */
export async function renderStack(
  text: string,
  program: () => unknown,
  options: RenderOptions = {},
): Promise<readonly Rendered[]> {
  const { call = () => ({}), outputs } = await stackMocks();
  const rendered: Omit<Rendered, "parents" | "dependsOn">[] = [];
  const free = [...(options.addresses ?? ["192.0.2.1", "192.0.2.2"])];
  const newResource: pulumi.runtime.Mocks["newResource"] = (args) => {
    const { type, name } = args;
    const inputs = JSON.parse(JSON.stringify(args.inputs), unwrapSecret) as JsonObject;
    if (args.custom === true) rendered.push({ type, name, inputs });
    const address = type.endsWith(":PrimaryIp") && { ipAddress: free.shift() };
    return { id: "1", state: { ...outputs?.(args), ...address, ...options.outputs?.(args) } };
  };
  await setMocks({ newResource, call }, "hybrid", "test", false, "organization");
  const requests = recordRequests();
  const withDummies = configOf(dummyStackFile(text, undefined, options.features ?? features));
  const config = Object.entries({ ...withDummies, ...options.secrets });
  pulumi.runtime.setAllConfig(
    Object.fromEntries(config.map(([key, value]) => [key, templateText(value)])),
    config.filter(([, value]) => typeof value === "string").map(([key]) => key),
  );
  try {
    await pulumi.runtime.runInPulumiStack(() => Promise.resolve(program()));
  } finally {
    await pulumi.runtime.disconnect();
  }
  const registered = new Map(
    requests
      .filter(({ kind }) => kind === "inputs")
      .map((one) => [`${one.type}::${one.name}`, one]),
  );
  const lineOf = (id: string): readonly string[] =>
    id.startsWith(resourceType.stack) || !registered.has(id)
      ? []
      : [...lineOf(registered.get(id)?.options?.parent ?? ""), id];
  return rendered.map((one) => {
    const line = lineOf(`${one.type}::${one.name}`);
    const dependsOn = line.flatMap((id) => registered.get(id)?.dependsOn ?? []);
    return { ...one, parents: line.slice(0, -1), dependsOn };
  });
}
