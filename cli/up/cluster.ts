import { Connection } from "../../components/kubernetes/connection";
import { isReady } from "../../components/kubernetes/readiness";
import { type JsonObject, objectsAt, textAt } from "../../config/json";
import { nameOf, qualifiedName } from "../maintenance/objects";

/** What the API server reports. */
export interface ClusterStatus {
  readonly readyNodes: readonly string[];
  readonly podCount: number;
  /** As `namespace/name`. */
  readonly unreadyPods: readonly string[];
  /** Whether the Gateway has certificates, and all of them are issued. */
  readonly hasCertificates: boolean;
}

/** @returns undefined if the API server does not respond */
export async function clusterStatus(kubeconfig: string): Promise<ClusterStatus | undefined> {
  const connection = Connection.fromKubeconfig(kubeconfig);
  const list = async (path: string): Promise<readonly JsonObject[]> =>
    objectsAt(await connection.ask({ method: "GET", path }), "items");
  try {
    const [nodes, allPods, allCertificates] = await Promise.all([
      list("/api/v1/nodes"),
      list("/api/v1/pods"),
      list("/apis/cert-manager.io/v1/certificates"),
    ]);
    const pods = allPods.filter(
      (pod) => !["Succeeded", "Failed"].includes(textAt(pod, "status", "phase")),
    );
    const certificates = allCertificates.filter(
      (certificate) => textAt(certificate, "spec", "issuerRef", "kind") === "ClusterIssuer",
    );
    return {
      readyNodes: nodes.filter(isReady).map(nameOf),
      podCount: pods.length,
      unreadyPods: pods.filter((pod) => !isReady(pod)).map(qualifiedName),
      hasCertificates: certificates.length > 0 && certificates.every(isReady),
    };
  } catch {
    return undefined;
  } finally {
    connection.close();
  }
}
