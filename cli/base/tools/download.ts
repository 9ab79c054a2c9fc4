import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import tls from "node:tls";
import { SocksProxyAgent } from "socks-proxy-agent";
import { FixableError } from "../../../config/base/fixableError";
import { messageOf } from "../../../config/base/messageOf";
import { redirectLimit, redirectTarget } from "../http/redirect";
import type { Installation } from "./installation";

/** A stalled transfer ends, but not a slow one. */
const silentSeconds = 10;

/** The URL of a mirror or proxy may contain a password. */
export const withoutPasswords = (text: string): string => text.replaceAll(/\/\/[^/\s]*@/g, "//");

/** The host or the network failed. */
export class DownloadError extends FixableError {
  public constructor(
    message: string,
    public readonly status?: number,
  ) {
    super(withoutPasswords(message));
  }
}

/** The URL of a file of a release, which is given as `<host>/<path>`. */
export const urlOf = (file: string, { RELEASE_MIRROR }: NodeJS.ProcessEnv): string =>
  RELEASE_MIRROR ? `${RELEASE_MIRROR.replace(/\/+$/, "")}/${file}` : `https://${file}`;

const isExempt = (hostname: string, noProxy = ""): boolean =>
  noProxy
    .split(",")
    .map((entry) => entry.trim().replace(/^\./, ""))
    .some((entry) => entry === "*" || `.${hostname}`.endsWith(`.${entry}`));

/** Reads the proxy variables as curl does. */
function agentFor({ protocol, hostname }: URL, env: NodeJS.ProcessEnv): http.Agent {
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

async function get(
  first: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const ca = [...tls.getCACertificates("default"), ...tls.getCACertificates("system")];
  let url = new URL(first);
  for (let count = 0; ; count += 1) {
    const client = url.protocol === "http:" ? http : https;
    const request = client.get(url, { agent: agentFor(url, env), ca, signal });
    request.on("error", () => undefined);
    const [response] = (await once(request, "response", { signal })) as [IncomingMessage];
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.destroy();
    if (headers.location === undefined || count === redirectLimit) {
      throw new DownloadError(`${first}: HTTP status ${statusCode}`, statusCode);
    }
    url = redirectTarget(url, headers.location);
  }
}

/** If every address of a host fails, the error has only a code. */
const reasonOf = (error: unknown): string =>
  (error as Partial<AggregateError>).errors?.map(messageOf).join(", ") ?? messageOf(error);

/**
 * Downloads a URL to a file.
 *
 * @returns its SHA-256
 * @throws DownloadError
 */
export async function downloadFile(
  url: string,
  file: string,
  { env, interruption, progress }: Installation,
): Promise<string> {
  const silence = new AbortController();
  const timer = setTimeout(() => {
    silence.abort();
  }, silentSeconds * 1_000);
  const digest = createHash("sha256");
  async function* chunks(): AsyncGenerator<Buffer> {
    try {
      const response = await get(url, env, AbortSignal.any([interruption, silence.signal]));
      const total = Math.round(Number(response.headers["content-length"] ?? 0) / 1e6);
      let size = 0;
      for await (const chunk of response as AsyncIterable<Buffer>) {
        timer.refresh();
        digest.update(chunk);
        size += chunk.length;
        progress.status(`${Math.round(size / 1e6)}${total > 0 ? ` of ${total}` : ""} MB`);
        yield chunk;
      }
    } catch (error) {
      interruption.throwIfAborted();
      if (error instanceof DownloadError) throw error;
      const reason = silence.signal.aborted ? `no data for ${silentSeconds} s` : reasonOf(error);
      throw new DownloadError(`${url}: ${reason}`);
    }
  }
  try {
    await writeFile(file, chunks());
    return digest.digest("hex");
  } finally {
    clearTimeout(timer);
  }
}
