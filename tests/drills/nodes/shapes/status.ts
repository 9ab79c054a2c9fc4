import { statusThrough } from "../../../../cli/health/status/clusterStatus";
import { type Report, subjectsOf } from "../../../../cli/health/status/report";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import type { Cluster } from "../../grounds/cluster/cluster";
import type { DrillContext } from "../../harness/drill";
import { LabError } from "../../../../lab/labError";
import type { ClusterView } from "../../../../lab/summary/clusterView";
import { stack } from "../../harness/owner";

async function reportOf({ stage }: DrillContext, cluster: Cluster): Promise<Report> {
  const settings = stage.lab.adopted;
  if (settings === undefined) throw new LabError("the lab has adopted no stack file");
  const connection = Connection.fromKubeconfig(cluster.adminKubeconfig());
  try {
    return (await statusThrough(connection, { stack, settings })).report;
  } finally {
    connection.close();
  }
}

/** `hybrid status` finds everything that the program has deployed. The lab has no pods of Git or Helm. */
export const checkHealthy = (context: DrillContext, cluster: Cluster): Promise<void> =>
  context.eventually("the problems of 'hybrid status'", [], async () =>
    subjectsOf(await reportOf(context, cluster))
      .filter((subject) => !("source" in subject && subject.source === "external"))
      .flatMap(({ name, problems }) => problems.map(({ cause }) => `${name}: ${cause}`)),
  );

export async function checkLostNodes(
  context: DrillContext,
  cluster: Cluster,
  view: ClusterView,
): Promise<void> {
  const { nodes } = await reportOf(context, cluster);
  context.check(
    "the nodes that 'hybrid status' shows as down",
    nodes.flatMap(({ name, state }) => (state === "down" ? name : [])).sort(),
    view.nodes.flatMap(({ name, isReady }) => (isReady ? [] : name)).sort(),
  );
}
