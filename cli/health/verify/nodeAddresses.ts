import { type Json, objectsAt, textAt } from "../../../config/json";
import { nameOf } from "../../stack/cluster/objects";
import type { Sandbox } from "./sandbox";

/** On a VPS, it is the public address. */
export const addressOf = (node: Json): string =>
  textAt(
    objectsAt(node, "status", "addresses").find(({ type }) => type === "InternalIP"),
    "address",
  );

/** The addresses of the nodes that have joined, by name. */
export async function nodeAddresses(sandbox: Sandbox): Promise<ReadonlyMap<string, string>> {
  const nodes = (await sandbox.list("/api/v1/nodes")).filter((node) => addressOf(node) !== "");
  return new Map(nodes.map((node) => [nameOf(node), addressOf(node)]));
}
