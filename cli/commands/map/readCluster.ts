import type { Connection } from "../../../components/kubernetes/connection";
import { type Json, objectsAt } from "../../../config/json";
import type { ClusterObjects } from "./livePlacement";

/** Reads a cluster, and closes the connection. @throws Error if its API does not respond */
export async function readCluster(
  connection: Connection,
  signal: AbortSignal,
): Promise<ClusterObjects> {
  const close = (): void => {
    connection.close();
  };
  const list = async (resource: string): Promise<readonly Json[]> =>
    objectsAt(await connection.ask({ method: "GET", path: `/api/v1/${resource}` }), "items");
  signal.addEventListener("abort", close);
  try {
    signal.throwIfAborted();
    return {
      nodes: await list("nodes"),
      pods: await list("pods"),
      volumes: await list("persistentvolumes"),
    };
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}
