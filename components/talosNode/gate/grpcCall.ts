import * as grpc from "@grpc/grpc-js";

type Response =
  | { readonly messages: readonly Buffer[] }
  | { readonly detail: string; readonly isTimeout: boolean; readonly code: grpc.status };

/** The cause in gRPC's message about a failed connection, without Node's advice to trust the system's roots. */
const causeOf = (details: string): string =>
  (/Last error: (?:Error: )?(.*?)\.? Resolution note:/.exec(details)?.[1] ?? details).replace(
    /; if the root CA is installed locally.*/,
    "",
  );

/** Calls a method that returns one message or a stream, and closes the client. */
export function callGrpc(
  client: grpc.Client,
  method: string,
  request: Uint8Array,
  timeoutSeconds: number,
  metadata = new grpc.Metadata(),
): Promise<Response> {
  const unchanged = (bytes: Buffer): Buffer => bytes;
  const deadline = Date.now() + timeoutSeconds * 1_000;
  const messages: Buffer[] = [];
  return new Promise<Response>((resolve) => {
    client
      .makeServerStreamRequest(method, unchanged, unchanged, Buffer.from(request), metadata, {
        deadline,
      })
      .on("data", (message: Buffer) => messages.push(message))
      .on("error", ({ code, details }: grpc.ServiceError) => {
        const isTimeout = code === grpc.status.DEADLINE_EXCEEDED;
        const detail = isTimeout ? `no response within ${timeoutSeconds} s` : causeOf(details);
        resolve({ detail, isTimeout, code });
      })
      .on("end", () => {
        resolve({ messages });
      });
  }).finally(() => {
    client.close();
  });
}
