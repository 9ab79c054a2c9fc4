import tls from "node:tls";
import { httpRequest, type StreamedResponse } from "./client";
import { proxyAgent } from "./proxy";
import { followRedirects, type redirectTarget } from "./redirect";

export interface DownloadOptions {
  /** Has the variables of a proxy. */
  readonly env: NodeJS.ProcessEnv;
  /** A stalled transfer ends, but not a slow one. */
  readonly silentSeconds: number;
  readonly signal?: AbortSignal | undefined;
  /** `authorization` goes only to the origin of the first URL. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Throws for a redirect that is not followed. Default: `redirectTarget`. */
  readonly redirect?: typeof redirectTarget;
  readonly onResponse?: (headers: Headers) => void;
}

/** The server has answered with another status than 200. */
export class StatusError extends Error {
  public constructor(
    public readonly status: number,
    public readonly headers: Headers,
  ) {
    super(`HTTP status ${status}`);
  }
}

export class SilenceError extends Error {}

async function get(
  first: URL,
  { env, silentSeconds, headers = {}, redirect }: DownloadOptions,
  signal: AbortSignal,
): Promise<StreamedResponse> {
  const { authorization: _authorization, ...publicHeaders } = headers;
  const send = async (url: URL): Promise<StreamedResponse> =>
    httpRequest(url, {
      agent: await proxyAgent(url, env, silentSeconds * 1_000),
      headers: url.origin === first.origin ? headers : publicHeaders,
      signal,
      ...(url.protocol === "https:" && {
        ca: [...tls.getCACertificates("default"), ...tls.getCACertificates("system")],
      }),
    });
  const response = await followRedirects(first, send, redirect);
  if (response.status === 200) return response;
  response.cancel();
  throw new StatusError(response.status, response.headers);
}

/**
 * The body of a URL, as it arrives.
 *
 * @throws StatusError, SilenceError, ConnectionError, or the reason of the signal
 */
export async function* downloadChunks(url: URL, options: DownloadOptions): AsyncGenerator<Buffer> {
  const { silentSeconds, signal } = options;
  const silence = new AbortController();
  // While this process computes, it reads no socket. However long that takes, it counts as one second.
  let seconds = 0;
  const timer = setInterval(() => {
    seconds += 1;
    if (seconds >= silentSeconds) silence.abort();
  }, 1_000);
  try {
    const signals = [silence.signal, ...(signal ? [signal] : [])];
    const response = await get(url, options, AbortSignal.any(signals));
    options.onResponse?.(response.headers);
    for await (const chunk of response.body) {
      seconds = 0;
      yield chunk;
    }
  } catch (error) {
    if (silence.signal.aborted) throw new SilenceError(`no data for ${silentSeconds} s`);
    throw error;
  } finally {
    clearInterval(timer);
  }
}
