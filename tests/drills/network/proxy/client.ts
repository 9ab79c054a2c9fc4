import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { requestTimeoutSeconds } from "../../grounds/daemons/timeouts";

/** Ports of the proxy and of the servers behind it. */
export const ports = { proxy: 8080, metrics: 9113, modelServer: 11434, oauth2Proxy: 4180 };
export const host = "127.0.0.1";

export type Headers = Readonly<Record<string, string | string[]>>;

export interface Call {
  readonly method?: string;
  /** Sent as it is, without normalization. */
  readonly path: string;
  readonly headers?: Headers;
  readonly body?: string | Buffer;
  readonly port?: number;
  readonly signal?: AbortSignal;
  /** How often to send the request again if writing it fails. */
  readonly retries?: number;
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly text: string;
}

/** Sends a request and returns the response before its body. */
export async function open(call: Call): Promise<IncomingMessage> {
  const { body, headers, retries = 0, ...options } = call;
  const length = body === undefined ? {} : { "Content-Length": Buffer.byteLength(body) };
  const request = httpRequest({
    host,
    port: ports.proxy,
    agent: false,
    timeout: requestTimeoutSeconds * 1_000,
    ...options,
    headers: { ...length, ...headers },
  });
  request.on("timeout", () => request.destroy(new Error("no answer in time")));
  // The proxy may close the connection before it has read the whole body.
  request.on("error", () => undefined);
  request.end(body);
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return response;
  } catch (error) {
    if (retries === 0 || (error as NodeJS.ErrnoException).syscall !== "write") throw error;
    return open({ ...call, retries: retries - 1 });
  }
}

/** Sends a request and reads the whole response. */
export async function ask(call: Call): Promise<Reply> {
  const response = await open(call);
  let text = "";
  for await (const part of response.setEncoding("utf8")) text += part as string;
  return { status: response.statusCode ?? 0, headers: response.headers, text };
}
