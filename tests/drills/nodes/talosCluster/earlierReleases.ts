import { readFileSync, writeFileSync } from "node:fs";
import type { Owner } from "../../harness/owner";
import { workerName } from "./cluster";

/* Inputs of a machine config that earlier releases send, and that no stack file can state. Each is an expression of `name` and `props`. */

/** Up to 0.5.0. The Terraform bridge of the pinned plugin fails on it. */
export const partialTimeouts = '{ timeouts: { create: "10m", update: "10m" } }';

/** In 0.4.0, the cluster endpoint of a control plane is its own address. */
export const ownEndpoints = `name !== "${workerName}" && {
  configPatches: props.configPatches.with(-1, props.node.apply((address) =>
    "cluster: { controlPlane: { endpoint: 'https://" + address + ":6443' } }")),
}`;

/**
 * Up to 0.6.0, no node has a firewall rule. Up to 0.8.0, no API server demands a quota.
 *
 * @param limitedNode a control plane that starts with today's admission configuration
 */
export const openVxlanAndClaims = (limitedNode: string): string => String.raw`{
  configPatches: require("@pulumi/pulumi").all(props.configPatches).apply((texts) => texts
    .filter((text) => !text.includes("NetworkRuleConfig"))
    .map((text) => name === "${limitedNode}" ? text : text.replace(/^ {4}admissionControl:\n( {6}.*\n)+/m, ""))),
}`;

/** The owner's program sends these inputs while `work` runs. */
export async function withInputs<T>(
  owner: Owner,
  inputs: string,
  work: () => Promise<T>,
): Promise<T> {
  const file = `${owner.project}/index.ts`;
  const program = readFileSync(file, "utf8");
  const transformation = `require("@pulumi/pulumi").runtime.registerStackTransformation(({ type, name, props, opts }) =>
  type.endsWith(":ConfigurationApply") ? { props: { ...props, ...(${inputs}) }, opts } : undefined);`;
  writeFileSync(file, `${transformation}\n${program}`);
  try {
    return await work();
  } finally {
    writeFileSync(file, program);
  }
}
