import { mayConnectTo } from "../../config/simulatedRun";
import { Connection } from "../../components/kubernetes/connection";
import type { CheckContext } from "../doctor/checkContext";
import { unfinishedRecovery } from "./data/record";
import { readJournal } from "./journal";

/** The project of another machine lacks the journal. A cluster that does not respond cannot be deployed either. */
async function isRecordedInCluster(doctor: CheckContext): Promise<boolean> {
  const { kubeconfig } = await doctor.outputs();
  if (typeof kubeconfig !== "string") return false;
  const cluster = Connection.fromKubeconfig(kubeconfig);
  try {
    return mayConnectTo(cluster.server) && (await unfinishedRecovery(cluster)) !== undefined;
  } finally {
    cluster.close();
  }
}

/** A deployment would publish applications whose data is not back. */
export async function refuseDuringRestore(doctor: CheckContext): Promise<void> {
  if (readJournal(doctor) === undefined && !(await isRecordedInCluster(doctor).catch(() => false)))
    return;
  throw new Error(
    `${doctor.stack}: its restore has not ended. Nothing was deployed. Fix: hybrid restore --stack ${doctor.stack}`,
  );
}
