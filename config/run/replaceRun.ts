/** Environment variable that `hybrid replace-node` sets for its Pulumi runs: the name of the node. */
export const replaceVariable = "HYBRID_REPLACE_NODE";

/** The node that this run replaces. Such a run changes no other node and no service. */
export function replacedNode(): string | undefined {
  const name = process.env[replaceVariable];
  return name === "" ? undefined : name;
}
