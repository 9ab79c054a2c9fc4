// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { bytesUpTo } from "../bytesUpTo";
import { downloadChunks, SilenceError, StatusError } from "../http/downloadChunks";
import { messageOf } from "../messageOf";
import { MissingProgramError } from "../processes";
import { forbiddenDownload, isLoopback } from "./downloads";
import { RenderError, RenderFailure } from "./errors";
import { limits, mebibyte } from "./limits";

export interface Patience {
  readonly silentSeconds: number;
  /** Before each further attempt. */
  readonly pauseSeconds: readonly number[];
}

const usualPatience: Patience = { silentSeconds: 20, pauseSeconds: [1, 3] };

export const needsCredentials = (): RenderError =>
  new RenderError("its repository needs credentials");

/** @throws RenderError unless the pack may request the URL */
function permitted(url: URL): URL {
  const forbidden = forbiddenDownload(url.href);
  if (forbidden !== undefined) throw new RenderError(forbidden);
  if (url.username + url.password !== "") throw needsCredentials();
  if (!/^https?:$/.test(url.protocol))
    throw new RenderError(`Helm needs a plugin for the scheme ${url.protocol}`);
  return url;
}

/** The requests of one run to repositories and registries. */
export class Transfers {
  readonly #patience: Patience;
  readonly #results = new Map<string, Promise<unknown>>();
  /** A run waits for a silent host only once, however many charts that host has. */
  readonly #silentHosts = new Map<string, RenderFailure>();

  public constructor(patience = usualPatience) {
    this.#patience = patience;
  }

  /** Does the work for a key once in this run. */
  public once<T>(key: readonly unknown[], work: () => Promise<T>): Promise<T> {
    const name = JSON.stringify(key);
    const result = (this.#results.get(name) as Promise<T> | undefined) ?? work();
    this.#results.set(name, result);
    return result;
  }

  /**
   * Repeats requests to a host, with the check of their answers, after any error but a `RenderError`.
   *
   * @param what such as `the index`
   * @throws RenderFailure after the last attempt
   */
  public async retried<T>(
    what: string,
    { host }: Pick<URL, "host">,
    work: () => Promise<T>,
  ): Promise<T> {
    const { pauseSeconds } = this.#patience;
    for (let attempt = 1; ; attempt += 1) {
      const earlier = this.#silentHosts.get(host);
      if (earlier !== undefined) throw earlier;
      try {
        return await work();
      } catch (error) {
        if (error instanceof RenderError || error instanceof MissingProgramError) throw error;
        if (error instanceof StatusError && error.status === 401) throw needsCredentials();
        if (attempt > pauseSeconds.length) {
          const failure = new RenderFailure(
            `${attempt} downloads of ${what} from ${host} have failed: ${messageOf(error)}`,
            `check the chart's address and the connection to ${host}, and repeat the preview`,
          );
          if (error instanceof SilenceError) this.#silentHosts.set(host, failure);
          throw failure;
        }
      }
      await sleep((pauseSeconds[attempt - 1] ?? 0) * 1_000);
    }
  }

  /** One request. Like Helm, it follows each redirect, and uses no proxy for this machine. */
  public async get(url: URL, headers: Readonly<Record<string, string>> = {}): Promise<Buffer> {
    const maxOutputLength = limits.fileMiB * mebibyte;
    let encoding: string | null | undefined;
    const chunks = downloadChunks(permitted(url), {
      env: isLoopback(url.href) ? {} : process.env,
      silentSeconds: this.#patience.silentSeconds,
      headers: { "user-agent": "Helm/3 (hybrid)", ...headers },
      redirect: (from, location) => permitted(new URL(location, from)),
      onResponse: (answer) => {
        encoding = answer.get("content-encoding");
      },
    });
    const bytes = await bytesUpTo(chunks, maxOutputLength);
    if (bytes === undefined) {
      const problem = `${url.href} has more than ${limits.fileMiB} MiB`;
      throw new RenderFailure(problem, "keep the chart in a folder of the project");
    }
    // Some servers name this encoding for an archive too.
    const isEncoded = encoding === "gzip" && "accept-encoding" in headers;
    return isEncoded ? gunzipSync(bytes, { maxOutputLength }) : bytes;
  }
}
