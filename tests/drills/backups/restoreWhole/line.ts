import { EventEmitter, once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { repositoriesFolder } from "../../../../platform/backups/model/server";

const repositoryFile = new RegExp(`/${repositoriesFolder}/([^/?]+)/(data/)?`);

/** The line to the bucket. It counts the downloads from each repository, and holds those of its data at a limit. */
export class Line {
  public readonly endpoint: string;
  readonly #bytes = new Map<string, number>();
  readonly #limits = new Map<string, number>();
  readonly #held = new Set<string>();
  readonly #changes = new EventEmitter().setMaxListeners(0);

  public constructor(
    address: string,
    private readonly bucketEndpoint: string,
  ) {
    const { port } = new URL(bucketEndpoint);
    this.endpoint = `http://${address}:${port}`;
    createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (incoming, response) => {
      this.#forward(incoming, response).catch(() => response.destroy());
    }).listen(Number(port), address);
  }

  /** The bytes since `reset`. */
  public downloaded(repository: string): number {
    return this.#bytes.get(repository) ?? 0;
  }

  /** Lets the data of a repository pass until `downloaded` has reached a number of bytes. */
  public limit(repository: string, bytes: number): void {
    this.#limits.set(repository, bytes);
    this.#held.delete(repository);
    this.#changes.emit("limit");
  }

  /** Whether a download has met the limit. */
  public holds(repository: string): boolean {
    return this.#held.has(repository);
  }

  public release(): void {
    for (const repository of this.#limits.keys()) this.limit(repository, Infinity);
  }

  public reset(): void {
    this.release();
    this.#bytes.clear();
  }

  async #forward(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = "", headers } = incoming;
    const forwarded = request(`${this.bucketEndpoint}${url}`, { method, headers, agent: false });
    const [[answer]] = (await Promise.all([
      once(forwarded, "response"),
      pipeline(incoming, forwarded),
    ])) as [[IncomingMessage], unknown];
    response.writeHead(answer.statusCode ?? 502, answer.headers);
    const [, repository, data] = repositoryFile.exec(url) ?? [];
    if (method !== "GET" || repository === undefined) return pipeline(answer, response);
    return pipeline(this.#counted(answer, repository, data !== undefined, response), response);
  }

  async *#counted(
    chunks: AsyncIterable<Buffer>,
    repository: string,
    isData: boolean,
    client: ServerResponse,
  ): AsyncGenerator<Buffer> {
    const isAtLimit = (): boolean =>
      isData && this.downloaded(repository) >= (this.#limits.get(repository) ?? Infinity);
    for await (const chunk of chunks) {
      while (isAtLimit()) {
        this.#held.add(repository);
        await once(this.#changes, "limit");
      }
      if (client.destroyed) return;
      this.#bytes.set(repository, this.downloaded(repository) + chunk.length);
      yield chunk;
    }
  }
}
