import { fixOfError, problemOfError } from "../../../base/fixableError";
import { PulumiError } from "../../../base/pulumi/error";
import { UnavailableError } from "../../base/unavailableError";
import type { Cluster } from "../../stack/cluster/cluster";
import type { CheckContext } from "../checks/check";

/** Whether the state has a cluster. */
export const hasDeployedCluster = async (state: CheckContext["state"]): Promise<boolean> =>
  (await state.outputs())["kubeconfig"] !== undefined;

/** The cluster for a check, which waits for no API server; undefined before the first deployment. @throws UnavailableError */
export async function deployedCluster({
  stack,
  state,
  administrator,
}: CheckContext): Promise<Cluster | undefined> {
  if (!(await hasDeployedCluster(state))) return undefined;
  try {
    return (await administrator()).cluster.impatient;
  } catch (error) {
    // A PulumiError arrives here for an invalid state, which its general fix does not mend.
    const fix = error instanceof PulumiError ? undefined : fixOfError(error);
    throw new UnavailableError(problemOfError(error), fix ?? `hybrid status --stack ${stack}`);
  }
}
