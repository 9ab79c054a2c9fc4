import * as http2 from "node:http2";
import type { AddressInfo, Server, Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { status } from "@grpc/grpc-js";
import { messageOf } from "../../base/messageOf";
import { VendorError } from "../vendorError";
import { execute, type Members } from "./methods";
import type { MachineOperations } from "./operations";

export type { ListedMember } from "./methods";

/** PEM: the authority of the clients, and the server's certificate and key. */
export interface ServerCredentials {
  /** Undefined in maintenance mode, in which Talos asks for no certificate. */
  readonly ca?: string | undefined;
  readonly cert: string;
  readonly key: string;
}

export interface Listener {
  readonly port: number;
  /** Closes the server and all its connections. */
  readonly close: () => Promise<void>;
}

/**
 * Starts a server whose connections can be closed.
 *
 * @param graceMilliseconds how long `close` waits for open connections
 */
export function listen(
  server: Server,
  address: string,
  port: number,
  graceMilliseconds = 0,
): Promise<Listener> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
  });
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      const timer = setTimeout(() => {
        for (const socket of sockets) socket.destroy();
      }, graceMilliseconds);
      server.close(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, address, () => {
      resolve({ port: (server.address() as AddressInfo).port, close });
    });
  });
}

const frameHeaderBytes = 5;

const codes: Readonly<Record<string, status>> = {
  AlreadyExists: status.ALREADY_EXISTS,
  FailedPrecondition: status.FAILED_PRECONDITION,
  InvalidArgument: status.INVALID_ARGUMENT,
  NotFound: status.NOT_FOUND,
  Unavailable: status.UNAVAILABLE,
  Unimplemented: status.UNIMPLEMENTED,
};

async function handle(
  stream: http2.ServerHttp2Stream,
  headers: http2.IncomingHttpHeaders,
  endpoint: string,
  members: Members,
  operations?: Partial<MachineOperations>,
): Promise<readonly Uint8Array[]> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk as Buffer);
  const { socket } = stream.session ?? {};
  const certificate = (socket as TLSSocket | undefined)?.getPeerX509Certificate();
  const hostname = [headers["nodes"] ?? headers["node"]].flat()[0];
  const node = hostname ?? endpoint;
  const caller = { endpoint, node, certificatePem: certificate?.toString() ?? "" };
  const method = headers[":path"]?.replace("/machine.", "") ?? "";
  const body = Buffer.concat(chunks).subarray(frameHeaderBytes);
  return execute({ method, body, caller, hostname }, members, operations);
}

function frame(message: Uint8Array): Buffer {
  const header = Buffer.alloc(frameHeaderBytes);
  header.writeUInt32BE(message.length, 1);
  return Buffer.concat([header, message]);
}

async function respond(
  stream: http2.ServerHttp2Stream,
  result: Promise<readonly Uint8Array[]>,
): Promise<void> {
  let body: Uint8Array | undefined;
  let trailers: http2.OutgoingHttpHeaders = { "grpc-status": status.OK };
  try {
    body = Buffer.concat((await result).map(frame));
  } catch (error) {
    const code = error instanceof VendorError ? codes[error.code ?? ""] : undefined;
    const reason = messageOf(error).replaceAll(/[^ -~]|%/g, encodeURIComponent);
    trailers = { "grpc-status": code ?? status.INTERNAL, "grpc-message": reason };
  }
  if (stream.destroyed || stream.closed) return;
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.on("wantTrailers", () => {
    stream.sendTrailers(trailers);
  });
  stream.end(body);
}

/**
 * Serves the part of the Talos API that the gate, the commands and the runbooks use. Clients need a certificate of the
 * authority.
 *
 * @param members returns the etcd members, or undefined if etcd has no leader
 * @param operations default: only `EtcdMemberList`
 */
export function serveMachineApi(
  address: string,
  credentials: ServerCredentials,
  members: Members,
  port = 50000,
  operations?: Partial<MachineOperations>,
): Promise<Listener> {
  const server = http2.createSecureServer({
    ca: credentials.ca,
    cert: credentials.cert,
    key: credentials.key,
    requestCert: credentials.ca !== undefined,
    rejectUnauthorized: true,
  });
  server.on("stream", (stream: http2.ServerHttp2Stream, headers) => {
    stream.on("error", () => undefined); // the client disconnected
    void respond(stream, handle(stream, headers, address, members, operations));
  });
  // A machine responds to the request that shuts it down.
  return listen(server, address, port, 3_000);
}
