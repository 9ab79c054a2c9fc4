import { isIPv6 } from "node:net";
import { text } from "node:stream/consumers";
import { httpRequest } from "../../../base/http/client";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import { noteFailedConnection } from "../../shared/kubernetes/failedConnections";

/** Health of one API server. */
export interface ApiServerStatus {
  /** All checks of `/readyz` passed. They include the local etcd member, which needs a quorum. */
  readonly ready: boolean;
  /** The failed checks or the connection error, for messages. */
  readonly detail: string;
}

export type ProbeApiServer = (
  address: string,
  credentials: ClientCredentials,
) => Promise<ApiServerStatus>;

const apiPort = 6443;
const requestTimeoutMilliseconds = 5_000;
const etcdChecks = ["[+]etcd ok", "[+]etcd-readiness ok"];

/** Sends a request to one API server. */
export async function get(
  address: string,
  { authorityPem, certificatePem, privateKeyPem }: ClientCredentials,
  path: string,
): Promise<{ status: number; body: string }> {
  const host = isIPv6(address) ? `[${address}]` : address;
  try {
    const { status, body } = await httpRequest(new URL(`https://${host}:${apiPort}${path}`), {
      ca: authorityPem,
      cert: certificatePem,
      key: privateKeyPem,
      // The cluster's authority signs certificates of this cluster only, so the host name does not matter.
      checkServerIdentity: () => undefined,
      agent: false,
      timeout: requestTimeoutMilliseconds,
    });
    return { status, body: await text(body) };
  } catch (error) {
    noteFailedConnection(address, apiPort);
    throw error;
  }
}

/** Reads `/readyz` of one control plane's own API server. */
export const probeApiServer: ProbeApiServer = async (address, credentials) => {
  const notReady = (detail: string): ApiServerStatus => ({ ready: false, detail });
  try {
    const readyz = await get(address, credentials, "/readyz?verbose");
    if (readyz.status !== 200) {
      const failed = readyz.body.split("\n").filter((line) => line.startsWith("[-]"));
      return notReady(`/readyz returns ${String(readyz.status)} ${failed.join(", ")}`.trim());
    }
    const missing = etcdChecks.filter((check) => !readyz.body.includes(check));
    if (missing.length > 0) return notReady(`/readyz does not report ${missing.join(" and ")}`);
    return { ready: true, detail: "ready" };
  } catch (error) {
    return notReady(String(error).replace(/^Error: /, ""));
  }
};
