import { mayConnectTo } from "../../../config/simulatedRun";
import { Connection } from "../../../components/kubernetes/connection";
import type { CheckContext } from "../../stack/checkContext";
import { unfinishedRecovery } from "./record";
import { type Place, readJournal } from "./journal";

const unfinished = (stack: string): Error =>
  new Error(
    `${stack}: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack ${stack}; after a further loss, add --plan-again`,
  );

/** It needs neither the state nor the cluster, which a restore may not have brought back yet. */
export function refuseWithJournal(place: Place): void {
  if (readJournal(place) !== undefined) throw unfinished(place.stack);
}

/** The project of another machine lacks the journal. The command itself reports a cluster that does not respond. */
export async function refuseWithRecord(
  stack: string,
  cluster: Pick<Connection, "ask">,
): Promise<void> {
  if ((await unfinishedRecovery(cluster).catch(() => undefined)) !== undefined)
    throw unfinished(stack);
}

/** A deployment would publish applications whose data is not back. */
export async function refuseDuringRestore(doctor: CheckContext): Promise<void> {
  refuseWithJournal(doctor);
  const cluster = await doctor.state
    .outputs()
    .then(({ kubeconfig }) =>
      typeof kubeconfig === "string" ? Connection.fromKubeconfig(kubeconfig) : undefined,
    )
    .catch(() => undefined);
  try {
    if (cluster && mayConnectTo(cluster.server)) await refuseWithRecord(doctor.stack, cluster);
  } finally {
    cluster?.close();
  }
}
