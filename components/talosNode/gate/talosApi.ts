import * as grpc from "@grpc/grpc-js";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import { noteFailedConnection } from "../../shared/kubernetes/failedConnections";
import { callGrpc } from "./grpcCall";

const apiPort = 50000;

type Response =
  | { readonly messages: readonly Buffer[] }
  | {
      readonly detail: string;
      /** Whether the machine has shown a certificate of the cluster. */
      readonly isClusterNode: boolean;
      readonly isTimeout: boolean;
      readonly code: grpc.status;
    };

/** A call that got no answer. The node may have executed it. */
export class LostCallError extends Error {}

/** The error of a failed call, with the cause alone. */
export function errorOfCall({ detail, code }: { detail: string; code: grpc.status }): Error {
  const isLost = code === grpc.status.UNAVAILABLE || code === grpc.status.DEADLINE_EXCEEDED;
  return isLost ? new LostCallError(detail) : new Error(detail);
}

/** Calls that get the same one share a connection, and so one TLS handshake. It starts empty, and serves one address and client. */
export interface Connection {
  tls?: grpc.ChannelCredentials;
  isClusterNode?: true;
}

/** The address of a node, or that and the address of a control plane that forwards the request to it. */
export type TalosTarget = string | { readonly endpoint: string; readonly node: string };

/**
 * Calls a method of one node's Talos API that returns one message or a stream.
 *
 * @param credentials undefined for maintenance mode, in which Talos has a self-signed certificate and asks for none
 */
export async function callTalos(
  target: TalosTarget,
  credentials: ClientCredentials | undefined,
  method: string,
  request: Uint8Array,
  timeoutSeconds = 5,
  connection: Connection = {},
): Promise<Response> {
  const { endpoint: address, node } =
    typeof target === "string" ? { endpoint: target, node: target } : target;
  const metadata = new grpc.Metadata();
  if (node !== address) metadata.set("node", node);
  const { authorityPem, privateKeyPem, certificatePem } = credentials ?? {};
  const [ca, key, certificate] = [authorityPem, privateKeyPem, certificatePem].map((pem) =>
    pem === undefined ? null : Buffer.from(pem),
  );
  // Called after the certificate was verified against the cluster's authority, which signs node
  // certificates only. The host name does not matter.
  const checkServerIdentity = (): undefined => {
    connection.isClusterNode = true;
  };
  const client = new grpc.Client(
    `${address}:${apiPort}`,
    (connection.tls ??= grpc.credentials.createSsl(
      ca,
      key,
      certificate,
      credentials ? { checkServerIdentity } : { rejectUnauthorized: false },
    )),
    // TLS server names cannot be IP addresses.
    { "grpc.enable_http_proxy": 0, "grpc.ssl_target_name_override": "localhost" },
  );
  const response = await callGrpc(client, method, request, timeoutSeconds, metadata);
  if ("messages" in response) return response;
  const { isClusterNode = false } = connection;
  if (credentials && !isClusterNode) noteFailedConnection(address, apiPort);
  return { ...response, isClusterNode };
}
