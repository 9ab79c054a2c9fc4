import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import { nameOf, nodeAddressOf } from "../../stack/cluster/objects";
import type { Sandbox } from "./sandbox";

/** The addresses of the nodes that have joined, by name. */
export async function nodeAddresses(sandbox: Sandbox): Promise<ReadonlyMap<string, string>> {
  const all: readonly Node[] = await sandbox.list("/api/v1/nodes");
  const nodes = all.filter((node) => nodeAddressOf(node) !== "");
  return new Map(nodes.map((node) => [nameOf(node), nodeAddressOf(node)]));
}
