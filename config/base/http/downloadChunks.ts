import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import tls from "node:tls";
import { SocksProxyAgent } from "socks-proxy-agent";
import { messageOf } from "../messageOf";
import { redirectLimit, redirectTarget } from "./redirect";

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

const isExempt = (hostname: string, noProxy = ""): boolean =>
  noProxy
    .split(",")
    .map((entry) => entry.trim().replace(/^\./, ""))
    .some((entry) => entry === "*" || `.${hostname}`.endsWith(`.${entry}`));

/** Reads the proxy variables as curl does. */
function agentFor(
  { protocol, hostname }: URL,
  { env, silentSeconds }: DownloadOptions,
): http.Agent {
  const variable = (...names: readonly string[]): string | undefined =>
    names.flatMap((name) => [env[name], env[name.toUpperCase()]]).find(Boolean);
  const name = protocol.replace(":", "_proxy");
  const proxy = isExempt(hostname, variable("no_proxy"))
    ? undefined
    : variable(name, "all_proxy")?.replace(/^(?!\w+:\/\/)/, "http://");
  const timeout = silentSeconds * 1_000;
  if (proxy?.startsWith("socks")) return new SocksProxyAgent(proxy, { timeout });
  return new (protocol === "http:" ? http : https).Agent({ proxyEnv: { [name]: proxy }, timeout });
}

const headersOf = ({ headers }: IncomingMessage): Headers =>
  new Headers(Object.entries(headers).map(([name, value]) => [name, String(value)]));

async function get(
  first: URL,
  options: DownloadOptions,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { headers: allHeaders = {}, redirect = redirectTarget } = options;
  const { authorization: _authorization, ...publicHeaders } = allHeaders;
  let url = first;
  for (let count = 0; ; count += 1) {
    const headers = url.origin === first.origin ? allHeaders : publicHeaders;
    const common = { agent: agentFor(url, options), headers, signal };
    const request =
      url.protocol === "http:"
        ? http.get(url, common)
        : https.get(url, {
            ...common,
            ca: [...tls.getCACertificates("default"), ...tls.getCACertificates("system")],
          });
    request.on("error", () => undefined);
    const [response] = (await once(request, "response", { signal })) as [IncomingMessage];
    const { statusCode = 0 } = response;
    const { location } = response.headers;
    if (statusCode === 200) return response;
    response.destroy();
    if (location === undefined || count === redirectLimit) {
      throw new StatusError(statusCode, headersOf(response));
    }
    url = redirect(url, location);
  }
}

/** If every address of a host fails, the error has only a code. */
function withMessage(error: unknown): unknown {
  const { errors } = error as Partial<AggregateError>;
  return errors ? new Error(errors.map(messageOf).join(", ")) : error;
}

/**
 * The body of a URL, as it arrives.
 *
 * @throws StatusError, SilenceError, or the error of the connection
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
    options.onResponse?.(headersOf(response));
    for await (const chunk of response as AsyncIterable<Buffer>) {
      seconds = 0;
      yield chunk;
    }
  } catch (error) {
    if (silence.signal.aborted) throw new SilenceError(`no data for ${silentSeconds} s`);
    throw withMessage(error);
  } finally {
    clearInterval(timer);
  }
}
