import { messageOf } from "../../../config/base/messageOf";
import { UnavailableError } from "../../base/unavailableError";
import type { Cluster } from "../../stack/cluster/cluster";
import type { CheckContext } from "../checks/check";

/** The cluster for a check, which waits for no API server; undefined before the first deployment. @throws UnavailableError */
export async function deployedCluster({
  stack,
  state,
  administrator,
}: CheckContext): Promise<Cluster | undefined> {
  if ((await state.outputs())["kubeconfig"] === undefined) return undefined;
  try {
    return (await administrator()).cluster.impatient;
  } catch (error) {
    const [problem = "", fix = `hybrid status --stack ${stack}`] =
      messageOf(error).split(". Fix: ");
    throw new UnavailableError(problem, fix);
  }
}
