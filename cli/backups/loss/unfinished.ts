import { apiUrl } from "../../../components/shared/certificates/kubeconfig";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { unfinishedRestore } from "../../../config/run/restoreRun";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import type { StackContext } from "../../stack/context";
import { type Place, readJournal } from "./journal";
import { unfinishedRecovery } from "./record";

/** The journal needs neither the state nor the cluster, which a restore may not have brought back yet. */
export function refuseWithJournal(place: Place): void {
  if (readJournal(place) !== undefined) throw new Error(unfinishedRestore(place.stack));
}

/** The project of another machine lacks the journal. A failed look only warns, because the command may repair the API. */
export async function refuseWithRecord(
  { stack, terminal }: Pick<StackContext, "stack" | "terminal">,
  cluster: StackContext["cluster"],
): Promise<void> {
  const recovery = await unfinishedRecovery(cluster).catch((error: unknown) => {
    // The command itself reports a cluster that does not respond.
    if (error instanceof ApiError)
      terminal.warn(
        `${stack}: a restore may be unfinished: its record cannot be read: ${error.message}`,
      );
  });
  if (recovery !== undefined) throw new Error(unfinishedRestore(stack));
}

/** A deployment would publish applications whose data is not back. */
export async function refuseDuringRestore(
  context: Pick<StackContext, "directory" | "stack" | "state" | "administrator" | "terminal">,
): Promise<void> {
  refuseWithJournal(context);
  const deployed = await context.state
    .outputs()
    .then(({ kubeconfig }) => (kubeconfig === undefined ? undefined : context.administrator()))
    .catch(() => undefined);
  if (deployed?.controlPlanes.every((node) => mayConnectTo(apiUrl(node))))
    await refuseWithRecord(context, deployed.cluster.impatient);
}
