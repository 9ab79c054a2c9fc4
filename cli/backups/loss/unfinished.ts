import { apiUrl } from "../../../components/kubeconfig";
import { mayConnectTo } from "../../../config/simulatedRun";
import type { StackContext } from "../../stack/context";
import { type Place, readJournal } from "./journal";
import { unfinishedRecovery } from "./record";

const unfinished = (stack: string): Error =>
  new Error(
    `${stack}: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack ${stack}; after a further loss, add --plan-again`,
  );

/** The journal needs neither the state nor the cluster, which a restore may not have brought back yet. */
export function refuseWithJournal(place: Place): void {
  if (readJournal(place) !== undefined) throw unfinished(place.stack);
}

/** The project of another machine lacks the journal. The command itself reports a cluster that does not respond. */
export async function refuseWithRecord(
  stack: string,
  cluster: StackContext["cluster"],
): Promise<void> {
  if ((await unfinishedRecovery(cluster).catch(() => undefined)) !== undefined)
    throw unfinished(stack);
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
