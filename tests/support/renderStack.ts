import * as pulumi from "@pulumi/pulumi";
import { type JsonObject, templateText } from "../../config/json";
import { features } from "../../features";
import { configOf, dummyStackFile } from "../../simulation/engine/dummyStack";
import { stackMocks } from "./featureExamples";
import { acceptHooks, unwrapSecret } from "./record";

/** A resource of a provider, with its secrets in clear. */
export interface Rendered {
  readonly type: string;
  readonly name: string;
  readonly inputs: JsonObject;
}

/**
 * Runs the whole program for a stack file with dummy secrets, against mocks. It also works without Jest.
 *
 * @param program `hybridStack` of this or of another release
 * @param addresses of the new primary IPs
 * @returns each resource after those that it depends on
 */
export async function renderStack(
  text: string,
  program: () => unknown,
  addresses: readonly string[] = ["192.0.2.1", "192.0.2.2"],
): Promise<readonly Rendered[]> {
  const { call = () => ({}), outputs } = await stackMocks();
  const rendered: Rendered[] = [];
  const free = [...addresses];
  const newResource: pulumi.runtime.Mocks["newResource"] = (args) => {
    const { type, name } = args;
    const inputs = JSON.parse(JSON.stringify(args.inputs), unwrapSecret) as JsonObject;
    if (args.custom === true) rendered.push({ type, name, inputs });
    const address = type.endsWith(":PrimaryIp") && { ipAddress: free.shift() };
    return { id: "1", state: { ...outputs?.(args), ...address } };
  };
  await pulumi.runtime.setMocks({ newResource, call }, "hybrid", "test", false, "organization");
  acceptHooks();
  const config = Object.entries(configOf(dummyStackFile(text, undefined, features)));
  pulumi.runtime.setAllConfig(
    Object.fromEntries(config.map(([key, value]) => [key, templateText(value)])),
    config.filter(([, value]) => typeof value === "string").map(([key]) => key),
  );
  try {
    await pulumi.runtime.runInPulumiStack(() => Promise.resolve(program()));
  } finally {
    await pulumi.runtime.disconnect();
  }
  return rendered;
}
