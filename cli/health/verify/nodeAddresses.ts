import { nameOf, nodeAddressOf } from "../../stack/cluster/objects";
import type { Sandbox } from "./sandbox";

/** The addresses of the nodes that have joined, by name. */
export async function nodeAddresses(sandbox: Sandbox): Promise<ReadonlyMap<string, string>> {
  const nodes = (await sandbox.list("/api/v1/nodes")).filter((node) => nodeAddressOf(node) !== "");
  return new Map(nodes.map((node) => [nameOf(node), nodeAddressOf(node)]));
}
