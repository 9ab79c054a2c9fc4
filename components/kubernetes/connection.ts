import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import * as https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "yaml";
import { type Json, objectAt, objectsAt, textAt } from "../../config/json";

/** The API server does not respond. */
export class UnreachableError extends Error {
  public constructor(server: string, cause: string) {
    super(
      `the Kubernetes API at ${server} does not respond (${cause}). ` +
        "Fix: check the control planes with: talosctl health",
    );
  }
}

/** An error response of the API server. */
export class ApiError extends Error {
  public constructor(
    public readonly status: number,
    /** Such as `NotFound`, `AlreadyExists`, `Conflict` or `Invalid`. */
    public readonly reason: string,
    message: string,
  ) {
    super(message);
  }
}

export interface Call {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Such as `/api/v1/nodes`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: Json;
  readonly contentType?: string;
}

const timeoutMilliseconds = 30_000;
/** For responses with status 429. */
const maximumAttempts = 10;
const retryPauseMilliseconds = 100;

const decodeBase64 = (base64: string): string => Buffer.from(base64, "base64").toString();

function findByName(list: readonly Json[], name: string): Json {
  return list.find((entry) => textAt(entry, "name") === name) ?? {};
}

function apiError(status: number, text: string): ApiError {
  try {
    const body = JSON.parse(text) as Json;
    return new ApiError(status, textAt(body, "reason"), textAt(body, "message") || text);
  } catch {
    return new ApiError(status, "", text.trim() || `HTTP status ${String(status)}`);
  }
}

/** A connection to an API server with a client certificate. */
export class Connection {
  readonly #agent: https.Agent;
  /** For streamed responses. Each of them occupies a connection. */
  readonly #streamAgent: https.Agent;

  public constructor(
    public readonly server: string,
    credentials: { readonly ca: string; readonly cert: string; readonly key: string },
  ) {
    this.#agent = new https.Agent({ ...credentials, keepAlive: true, maxSockets: 8 });
    this.#streamAgent = new https.Agent(credentials);
  }

  /**
   * Connects with a context of a kubeconfig, by default the current one. The kubeconfig must contain the
   * certificates and the key, not their paths.
   */
  public static fromKubeconfig(text: string, contextName?: string): Connection {
    const config = parse(text) as Json;
    const context = objectAt(
      findByName(objectsAt(config, "contexts"), contextName ?? textAt(config, "current-context")),
      "context",
    );
    const cluster = objectAt(
      findByName(objectsAt(config, "clusters"), textAt(context, "cluster")),
      "cluster",
    );
    const user = objectAt(findByName(objectsAt(config, "users"), textAt(context, "user")), "user");
    const server = textAt(cluster, "server");
    if (server === "") {
      throw new Error("kubeconfig: the context has no cluster with a server address");
    }
    return new Connection(server, {
      ca: decodeBase64(textAt(cluster, "certificate-authority-data")),
      cert: decodeBase64(textAt(user, "client-certificate-data")),
      key: decodeBase64(textAt(user, "client-key-data")),
    });
  }

  /**
   * Sends a request and returns the JSON response.
   *
   * @throws ApiError for an error response
   * @throws UnreachableError if the server does not respond
   */
  public async ask(call: Call): Promise<Json> {
    const text = await this.askText(call);
    return text === "" ? null : (JSON.parse(text) as Json);
  }

  /** Sends a request and returns the text of the response. */
  public async askText(call: Call): Promise<string> {
    for (let attempt = 1; ; attempt += 1) {
      const { status, text } = await this.#exchange(call);
      if (status < 400) return text;
      // The server is overloaded or still registers a new kind. It has not processed the request.
      if (status !== 429 || attempt === maximumAttempts) throw apiError(status, text);
      await sleep(attempt * retryPauseMilliseconds);
    }
  }

  /** The lines of a streamed response, until the server, `close` or the signal ends it. */
  public async *lines(
    path: string,
    query: Readonly<Record<string, string>>,
    signal?: AbortSignal,
  ): AsyncGenerator<string> {
    const url = new URL(path, this.server);
    url.search = new URLSearchParams(query).toString();
    const request = https.get(url, { agent: this.#streamAgent, signal });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    // A connection reset ends the response. Without this handler it would end the process.
    request.on("error", () => undefined);
    if (response.statusCode !== 200) {
      request.destroy();
      throw apiError(response.statusCode ?? 0, "");
    }
    const lines = createInterface(response);
    try {
      yield* lines;
    } finally {
      // The caller may stop before the response ends.
      lines.close();
      response.destroy();
    }
  }

  /** Closes all connections. Otherwise they keep the process running. */
  public close(): void {
    this.#agent.destroy();
    this.#streamAgent.destroy();
  }

  #exchange({ method, path, query = {}, body, contentType }: Call): Promise<{
    status: number;
    text: string;
  }> {
    const url = new URL(path, this.server);
    for (const [key, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(key, value);
    }
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const headers = {
      accept: "application/json",
      ...(payload !== undefined && {
        "content-type": contentType ?? "application/json",
        "content-length": Buffer.byteLength(payload),
      }),
    };
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => {
        reject(new UnreachableError(this.server, error.message));
      };
      const request = https.request(
        url,
        { method, headers, agent: this.#agent, timeout: timeoutMilliseconds },
        (response) => {
          const chunks: Buffer[] = [];
          response.on("data", (chunk: Buffer) => chunks.push(chunk));
          response.on("error", fail);
          response.on("end", () => {
            resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
          });
        },
      );
      request.on("error", fail);
      request.on("timeout", () => {
        request.destroy(new Error(`no response within ${String(timeoutMilliseconds / 1_000)} s`));
      });
      request.end(payload);
    });
  }
}

export const isNotFound = (error: unknown): boolean =>
  error instanceof ApiError && error.status === 404;
