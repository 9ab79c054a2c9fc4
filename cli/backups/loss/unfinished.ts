import { apiUrl } from "../../../components/kubeconfig";
import { unfinishedRestore } from "../../../config/backups/restoreRun";
import { mayConnectTo } from "../../../config/simulatedRun";
import type { StackContext } from "../../stack/context";
import { type Place, readJournal } from "./journal";
import { unfinishedRecovery } from "./record";

/** The journal needs neither the state nor the cluster, which a restore may not have brought back yet. */
export function refuseWithJournal(place: Place): void {
  if (readJournal(place) !== undefined) throw new Error(unfinishedRestore(place.stack));
}

/** The project of another machine lacks the journal. The command itself reports a cluster that does not respond. */
export async function refuseWithRecord(
  stack: string,
  cluster: StackContext["cluster"],
): Promise<void> {
  if ((await unfinishedRecovery(cluster).catch(() => undefined)) !== undefined)
    throw new Error(unfinishedRestore(stack));
}

/** A deployment would publish applications whose data is not back. */
export async function refuseDuringRestore(
  context: Pick<StackContext, "directory" | "stack" | "state" | "administrator">,
): Promise<void> {
  refuseWithJournal(context);
  const deployed = await context.state
    .outputs()
    .then(({ kubeconfig }) => (kubeconfig === undefined ? undefined : context.administrator()))
    .catch(() => undefined);
  if (deployed?.controlPlanes.every((node) => mayConnectTo(apiUrl(node))))
    await refuseWithRecord(context.stack, deployed.cluster.impatient);
}
