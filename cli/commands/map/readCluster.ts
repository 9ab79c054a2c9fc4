import { type JsonObject, objectsAt } from "../../../base/json";
import type { Cluster } from "../../stack/cluster/cluster";
import type { ClusterObjects } from "./livePlacement";

/** @throws Error if the API does not respond */
export async function readCluster(cluster: Pick<Cluster, "ask">): Promise<ClusterObjects> {
  const list = async (resource: string): Promise<readonly JsonObject[]> =>
    objectsAt(await cluster.ask({ method: "GET", path: `/api/v1/${resource}` }), "items");
  return {
    nodes: await list("nodes"),
    pods: await list("pods"),
    volumes: await list("persistentvolumes"),
  };
}
