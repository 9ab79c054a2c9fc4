import type { Node } from "../../base/kubernetes/kinds/builtIn";

/* The cordon that an interrupted recovery of 0.7.0 leaves on a node. It has a label of its own, and no purpose. */

const label = "hybrid.cluster/detaching";

/** Today's purpose of that cordon; undefined if the node lacks its label. */
export const purposeOfDetaching = ({ metadata }: Node): "attachments" | undefined =>
  metadata?.labels?.[label] ? "attachments" : undefined;

/** For the labels in a merge patch that sets or ends a cordon. */
export const withoutDetaching = { [label]: null } as const;
