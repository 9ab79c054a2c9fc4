import * as https from "node:https";
import type { ClientCredentials } from "../certificates/clientCertificate";
import { noteFailedConnection } from "../kubernetes/failedConnections";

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
export function get(
  address: string,
  { authorityPem, certificatePem, privateKeyPem }: ClientCredentials,
  path: string,
): Promise<{ status: number; body: string }> {
  return new Promise((resolve, reject) => {
    const request = https.get(
      {
        host: address,
        port: apiPort,
        path,
        ca: authorityPem,
        cert: certificatePem,
        key: privateKeyPem,
        // The cluster's authority signs certificates of this cluster only, so the host name does not matter.
        checkServerIdentity: () => undefined,
        agent: false,
        timeout: requestTimeoutMilliseconds,
      },
      (response) => {
        let body = "";
        response.setEncoding("utf8");
        response.on("data", (chunk: string) => (body += chunk));
        response.on("end", () => {
          resolve({ status: response.statusCode ?? 0, body });
        });
        response.on("error", reject);
      },
    );
    request.on("timeout", () => request.destroy(new Error("no response within 5 s")));
    request.on("error", (error) => {
      noteFailedConnection(address, apiPort);
      reject(error);
    });
  });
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
