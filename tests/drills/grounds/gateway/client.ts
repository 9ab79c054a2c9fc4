import { once } from "node:events";
import http, { type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import https, { type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** One request of HTTP/1.1, on a connection of its own. */
export async function send(options: RequestOptions, body?: string | Buffer): Promise<Answer> {
  const client = options.protocol === "https:" ? https : http;
  const request = client.request({ agent: false, signal: AbortSignal.timeout(60_000), ...options });
  request.on("error", () => undefined).end(body);
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: await text(response),
  };
}
