import type { Administrator } from "../../stack/cluster/openAdministrator";
import { extended, type StackContext } from "../../stack/context";

/** The stack of a command that changes nodes. Its nodes and resources stay those of the state at the start. */
export interface NodeContext extends StackContext, Administrator {
  /** The command that runs, for messages: `hybrid upgrade --stack prod`. */
  readonly command: string;
  /** The command gives a VM another size, so a pod that lacks room does not stop it. */
  readonly resizesVm?: boolean;
}

/** Reads the state afresh: another process may have changed it. @throws Error if the stack is not deployed */
export async function openNodes(context: StackContext, command: string): Promise<NodeContext> {
  // The errors of the stack file come before those of Pulumi.
  const { settings, state } = context;
  state.forget();
  const administrator = await context.administrator();
  // A reboot can take the only API server away. `cluster.gate` limits the wait for it.
  const cluster = administrator.cluster.impatient;
  return extended(context, { ...administrator, settings, cluster, command });
}
