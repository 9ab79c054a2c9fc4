import * as grpc from "@grpc/grpc-js";
import type { ClientCredentials } from "../certificates/clientCertificate";
import { noteFailedConnection } from "./failedConnections";

const apiPort = 50_000;

type Response =
  | { readonly messages: readonly Buffer[] }
  | {
      readonly detail: string;
      /** Whether the machine has shown a certificate of the cluster. */
      readonly isClusterNode: boolean;
      readonly isTimeout: boolean;
      readonly code: grpc.status;
    };

/** The cause in gRPC's message about a failed connection, without Node's advice to trust the system's roots. */
const causeOf = (details: string): string =>
  (/Last error: (?:Error: )?(.*?)\.? Resolution note:/.exec(details)?.[1] ?? details).replace(
    /; if the root CA is installed locally.*/,
    "",
  );

/** Calls that get the same one share a connection, and so one TLS handshake. It starts empty, and serves one address and client. */
export interface Connection {
  tls?: grpc.ChannelCredentials;
  isClusterNode?: true;
}

/**
 * Calls a method of one node's Talos API that returns one message or a stream.
 *
 * @param credentials undefined for maintenance mode, in which Talos has a self-signed certificate and asks for none
 */
export function callTalos(
  address: string,
  credentials: ClientCredentials | undefined,
  method: string,
  request: Uint8Array,
  timeoutSeconds = 5,
  connection: Connection = {},
): Promise<Response> {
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
  const unchanged = (bytes: Buffer): Buffer => bytes;
  const deadline = Date.now() + timeoutSeconds * 1_000;
  const messages: Buffer[] = [];
  return new Promise<Response>((resolve) => {
    client
      .makeServerStreamRequest(method, unchanged, unchanged, Buffer.from(request), { deadline })
      .on("data", (message: Buffer) => messages.push(message))
      .on("error", ({ code, details }: grpc.ServiceError) => {
        const isTimeout = code === grpc.status.DEADLINE_EXCEEDED;
        const detail = isTimeout ? `no response within ${timeoutSeconds} s` : causeOf(details);
        const { isClusterNode = false } = connection;
        if (credentials && !isClusterNode) noteFailedConnection(address, apiPort);
        resolve({ detail, isClusterNode, isTimeout, code });
      })
      .on("end", () => {
        resolve({ messages });
      });
  }).finally(() => {
    client.close();
  });
}
