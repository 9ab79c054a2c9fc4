import { isUntainted, type TopologyNode, topologyOf } from "../../../config/model/nodes/topology";

export * from "../../../config/model/cluster/failureImpact";

/** Whether applications of the home site can run on a node. */
export const runsHomeApps = (node: TopologyNode): boolean =>
  node.site === "home" && isUntainted(node);

/** The nodes that run the pods of Galera and Vault, if `cluster.core` is not set. */
export const quorumNodes = <Node extends TopologyNode>(nodes: readonly Node[]): readonly Node[] =>
  topologyOf({ nodes }).quorum;
