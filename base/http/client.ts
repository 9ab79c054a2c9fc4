import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https, { type RequestOptions } from "node:https";

export interface HttpOptions extends RequestOptions {
  readonly body?: string | undefined;
}

export interface StreamedResponse {
  readonly url: URL;
  readonly status: number;
  /** Text after the status code. */
  readonly phrase: string;
  readonly headers: Headers;
  /** The caller reads it or calls `cancel`. Otherwise the connection keeps the process running. */
  readonly body: AsyncIterable<Buffer>;
  readonly cancel: () => void;
}

/** The connection has failed, or has ended before the response was complete. */
export class ConnectionError extends Error {
  /** Of Node.js, such as `ECONNREFUSED`. */
  public readonly code: string | undefined;

  public constructor(error: unknown) {
    const { code, message, errors } = error as NodeJS.ErrnoException & Partial<AggregateError>;
    // If every address of a host fails, only the inner errors have a message.
    super(errors?.map((inner: Error) => inner.message).join(", ") ?? message);
    this.code = code;
  }
}

const failureOf = (error: unknown, signal?: AbortSignal): unknown =>
  signal?.aborted ? signal.reason : new ConnectionError(error);

async function* bodyOf(response: IncomingMessage, signal?: AbortSignal): AsyncGenerator<Buffer> {
  try {
    yield* response;
  } catch (error) {
    throw failureOf(error, signal);
  }
}

/**
 * Sends one request and returns the response, whatever its status. It follows no redirect.
 *
 * @param options `timeout` ends a connection that is silent for that long
 * @throws ConnectionError, or the reason of the signal
 */
export async function httpRequest(
  url: URL,
  { body, ...options }: HttpOptions,
): Promise<StreamedResponse> {
  const { signal, timeout } = options;
  const request = (url.protocol === "http:" ? http : https).request(url, options);
  if (timeout !== undefined) {
    request.on("timeout", () =>
      request.destroy(new Error(`no response within ${timeout / 1_000} s`)),
    );
  }
  // After the response has begun, its body reports the error.
  request.on("error", () => undefined).end(body);
  const [response] = (await once(request, "response", { signal }).catch((error: unknown) => {
    throw failureOf(error, signal);
  })) as [IncomingMessage];
  const headers = Object.entries(response.headers).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return {
    url,
    status: response.statusCode ?? 0,
    phrase: response.statusMessage ?? "",
    headers: new Headers(headers),
    body: bodyOf(response, signal),
    cancel: () => response.destroy(),
  };
}
