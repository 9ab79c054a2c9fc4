import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import {
  endStep,
  isRestore,
  journalName,
  recordPath,
  unfinishedRestore,
} from "../../../config/run/restoreRun";
import { type JsonObject, textAt } from "../../../base/json";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import { isRecovery } from "../../../config/run/recoveryRun";
import { deployedOutputs } from "../../../config/deployed/state/clusterResources";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import { Connection } from "../../shared/kubernetes/connection";
import { isLostRequest } from "../../shared/kubernetes/lostRequests";

/** One lost request must not let a deployment pass. A longer wait would delay each one that repairs the access to the API. */
async function readRecord(api: Connection): Promise<ConfigMap | null> {
  const read = () => api.ask({ method: "GET", path: recordPath }) as Promise<ConfigMap | null>;
  try {
    return await read();
  } catch (error) {
    if (!isLostRequest(error)) throw error;
    return read();
  }
}

/** False also if the cluster does not answer. The provider cannot change it then, and reports the cause. */
async function isBeingRestored(kubeconfig: string): Promise<boolean> {
  let api: Connection | undefined;
  try {
    api = Connection.fromKubeconfig(kubeconfig);
    if (!mayConnectTo(api.server)) return false;
    const record = await readRecord(api);
    return !(endStep in (record?.data ?? {}));
  } catch {
    return false;
  } finally {
    api?.close();
  }
}

/**
 * Another deployment, such as that of CI, would publish applications whose data is not back.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export async function rejectDuringRestore(resources: JsonObject, stack: string): Promise<void> {
  // Mocks have no engine.
  if (pulumi.runtime.isDryRun() || pulumi.runtime.getEngine() === undefined) return;
  if (isRestore() || isRecovery()) return;
  const kubeconfig = textAt(deployedOutputs(resources), "kubeconfig");
  if (existsSync(journalName(stack)) || (await isBeingRestored(kubeconfig)))
    throw new pulumi.RunError(unfinishedRestore(stack));
}
