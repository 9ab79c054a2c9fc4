/** The nodes of settings, or of their valid parts. */
export interface WithWorkers<Node> {
  readonly nodes?: readonly Node[] | undefined;
  readonly addedWorkers?: readonly Node[] | undefined;
}

/**
 * Every node that runs: those of `nodes`, then the workers that the program adds as TalosNodes. The topology and the
 * resources of the cluster follow `nodes` alone.
 */
export const allNodes = <Node>({
  nodes = [],
  addedWorkers = [],
}: WithWorkers<Node>): readonly Node[] => [...nodes, ...addedWorkers];
