import { X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { tcpError } from "../../base/tcp";

const apiPort = 6443;
const connectMilliseconds = 3_000;
const handshakeMilliseconds = 30_000;

/** The Kubernetes API of a control plane: not running, of this cluster, of another one, or unresponsive. */
type KubernetesApi = "none" | "own" | "foreign" | "unresponsive";

/** Whether the TLS handshake ends before an error or the timeout. */
const shakesHands = (socket: Socket): Promise<boolean> =>
  new Promise((resolve) => {
    const finish = (result: boolean) => (): void => {
      resolve(result);
    };
    socket
      .on("secureConnect", finish(true))
      .on("timeout", finish(false))
      .on("error", finish(false));
  });

/**
 * Determines which cluster's Kubernetes API runs on a control plane. It runs only after the bootstrap.
 *
 * @param authorityPem Kubernetes authority in the state; undefined if the state has none
 */
export async function kubernetesApi(node: string, authorityPem?: string): Promise<KubernetesApi> {
  if ((await tcpError(node, apiPort, connectMilliseconds)) !== undefined) return "none";
  if (authorityPem === undefined) return "foreign";
  const socket = connectTls({
    host: node,
    port: apiPort,
    timeout: handshakeMilliseconds,
    // No data is sent. The authority's signature identifies the cluster, even if the certificate has expired.
    rejectUnauthorized: false,
  });
  try {
    if (!(await shakesHands(socket))) return "unresponsive";
    const { publicKey } = new X509Certificate(authorityPem);
    return socket.getPeerX509Certificate()?.verify(publicKey) === true ? "own" : "foreign";
  } finally {
    socket.destroy();
  }
}
