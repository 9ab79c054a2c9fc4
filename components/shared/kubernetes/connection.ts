import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import * as https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { FixableError } from "../../../base/fixableError";
import { type Json, textAt } from "../../../base/json";
import { noteFailedConnection } from "./failedConnections";
import { accessOfFiles, accessOfText, type ClientCredentials } from "./clusterAccess";
import { ExecCredentials, type IssuedCredentials } from "./execPlugin";

/** The API server does not respond. */
export class UnreachableError extends FixableError {
  /** @param isTimeout the connection stood, but stayed silent */
  public constructor(
    server: string,
    cause: string,
    public readonly isTimeout = false,
  ) {
    super(
      `the Kubernetes API at ${server} does not respond (${cause})`,
      "'hybrid doctor' checks each node (docs/operate/everyday.md#the-status-cannot-reach-the-cluster)",
    );
  }
}

/** An error response of the API server. */
export class ApiError extends FixableError {
  public constructor(
    public readonly status: number,
    /** Such as `NotFound`, `AlreadyExists`, `Conflict` or `Invalid`. */
    public readonly reason: string,
    problem: string,
    fix?: string,
  ) {
    super(problem, fix);
  }
}

export interface Call {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Such as `/api/v1/nodes`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: Json;
  readonly contentType?: string;
  /** Default: `application/json`. */
  readonly accept?: string | undefined;
  /** How long the server may be silent. Default: 30. */
  readonly seconds?: number;
  /** Gets each warning of the API server, also with an error response. */
  readonly onWarning?: (warning: string) => void;
}

/** For responses with status 429. */
const maximumAttempts = 10;
const retryPauseMilliseconds = 100;

function apiError(status: number, text: string): ApiError {
  try {
    const body = JSON.parse(text) as Json;
    // A proxy can answer with any JSON, so the body is not read as a `Status`.
    return new ApiError(status, textAt(body, "reason"), textAt(body, "message") || text);
  } catch {
    return new ApiError(status, "", text.trim() || `HTTP status ${String(status)}`);
  }
}

/** The text of a header such as `299 - "text"`. Node reads headers as Latin-1. */
const warningOf = (header: string): string =>
  Buffer.from(header, "latin1")
    .toString()
    .replace(/^\d+ \S+ "(.*)"$/, "$1")
    .replaceAll(/\\(.)/g, "$1");

/** A connection to an API server with a client certificate, a token or an exec plugin. */
export class Connection {
  readonly #agent: https.Agent;
  /** For streamed responses. Each of them occupies a connection. */
  readonly #streamAgent: https.Agent;
  readonly #token: string | undefined;
  readonly #credentials: ClientCredentials;
  #exec: ExecCredentials | undefined;

  public constructor(
    public readonly server: string,
    credentials: ClientCredentials,
  ) {
    const { token, exec, ...tls } = credentials;
    this.#credentials = credentials;
    // An undefined option of the agent would replace the value that Node derives from the URL.
    const options = Object.fromEntries(
      Object.entries(tls).filter(([, value]) => value !== undefined),
    );
    this.#agent = new https.Agent({ ...options, keepAlive: true, maxSockets: 8 });
    this.#streamAgent = new https.Agent(options);
    this.#token = token;
    this.#exec = exec && new ExecCredentials(exec);
  }

  /** Connects with a context of a kubeconfig, by default the current one. */
  public static fromKubeconfig(text: string, contextName?: string): Connection {
    const { server, credentials } = accessOfText(text, contextName);
    return new Connection(server, credentials);
  }

  /** Connects with the current context of the files, which are listed as in KUBECONFIG. */
  public static fromKubeconfigFiles(files: string): Connection {
    const { server, credentials } = accessOfFiles(files);
    return new Connection(server, credentials);
  }

  /** A connection to another API server of the same cluster. Both share one login. */
  public to(server: string): Connection {
    const connection = new Connection(server, this.#credentials);
    connection.#exec = this.#exec;
    return connection;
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
      if (status === 401) {
        // The token may have expired on its way.
        this.#exec?.discard();
        if (this.#exec !== undefined && attempt === 1) continue;
        const fix = this.#exec
          ? "if the provider of the login is down, use the administrator's kubeconfig, which 'hybrid credentials' writes"
          : "renew the token, or write a new kubeconfig with: hybrid credentials";
        throw new ApiError(
          status,
          "Unauthorized",
          `the Kubernetes API at ${this.server} rejects the credentials (Unauthorized)`,
          fix,
        );
      }
      // The server is overloaded or still registers a new kind. It has not processed the request.
      if (status !== 429 || attempt === maximumAttempts) throw apiError(status, text);
      await sleep(attempt * retryPauseMilliseconds);
    }
  }

  /** The clock of the API server in milliseconds, to the second. Undefined if its response has no date. */
  public async serverTime(): Promise<number | undefined> {
    const { date = "" } = await this.#exchange({ method: "GET", path: "/version" });
    return Date.parse(date) || undefined;
  }

  /** The lines of a streamed response, until the server, `close` or the signal ends it. */
  public async *lines(
    path: string,
    query: Readonly<Record<string, string>>,
    signal?: AbortSignal,
  ): AsyncGenerator<string> {
    const url = this.#url(path);
    url.search = new URLSearchParams(query).toString();
    const request = https.get(url, {
      ...(await this.#authentication()),
      agent: this.#streamAgent,
      signal,
    });
    const [response] = (await once(request, "response").catch((error: unknown) => {
      throw signal?.aborted ? error : new UnreachableError(this.server, (error as Error).message);
    })) as [IncomingMessage];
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
    this.#exec?.close();
  }

  /** The options of a request that authenticate it, in addition to the certificate of the agents. */
  async #authentication() {
    const issued: IssuedCredentials = (await this.#exec?.current()) ?? {};
    const { token = this.#token, ...certificate } = issued;
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return { ...certificate, headers };
  }

  /** Behind a proxy, the URL of the server has a path of its own. */
  #url(path: string): URL {
    return new URL(this.server.replace(/\/+$/, "") + path);
  }

  async #exchange(
    call: Call,
  ): Promise<{ status: number; text: string; date?: string | undefined }> {
    const { method, path, query = {}, body, contentType, accept, seconds = 30 } = call;
    const url = this.#url(path);
    for (const [key, value] of Object.entries(query)) {
      if (value !== undefined) url.searchParams.set(key, value);
    }
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const authentication = await this.#authentication();
    const headers = {
      accept: accept ?? "application/json",
      ...authentication.headers,
      ...(payload !== undefined && {
        "content-type": contentType ?? "application/json",
        "content-length": Buffer.byteLength(payload),
      }),
    };
    return new Promise((resolve, reject) => {
      let isTimeout = false;
      const fail = (error: Error): void => {
        noteFailedConnection(url.hostname, Number(url.port));
        reject(new UnreachableError(this.server, error.message, isTimeout));
      };
      const request = https.request(
        url,
        { ...authentication, method, headers, agent: this.#agent, timeout: seconds * 1_000 },
        (response) => {
          const chunks: Buffer[] = [];
          response.on("data", (chunk: Buffer) => chunks.push(chunk));
          response.on("error", fail);
          response.on("end", () => {
            const text = Buffer.concat(chunks).toString();
            for (const header of response.headersDistinct["warning"] ?? [])
              call.onWarning?.(warningOf(header));
            resolve({ status: response.statusCode ?? 0, text, date: response.headers.date });
          });
        },
      );
      request.on("error", fail);
      request.on("timeout", () => {
        isTimeout = true;
        request.destroy(new Error(`no response within ${String(seconds)} s`));
      });
      request.end(payload);
    });
  }
}

export const isNotFound = (error: unknown): boolean =>
  error instanceof ApiError && error.status === 404;

/** For `catch`: a missing object is no error. */
export function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
