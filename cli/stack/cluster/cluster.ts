// @lazyImports
import { randomBytes } from "node:crypto";
import {
  ApiError,
  type Call,
  type Connection,
  ignoreNotFound,
  isNotFound,
} from "../../../components/shared/kubernetes/connection";
import { fieldManager } from "../../../base/kubernetes/fieldManager";
import { type Json, type JsonObject, mergeJson, objectAt, objectsAt } from "../../../base/json";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type { RunOptions, RunResult } from "../../../base/processes";
import type { Needs } from "../../base/command/definition";
import type { RunProgram } from "../../base/machine";
import { NotYet, type Wait, WaitTimeoutError } from "../../base/wait";
import { type ApiServers, isCut } from "./apiServers";
import { annotationOf } from "./objects";

/** How long a request waits for a connection that has worked before. */
const patienceSeconds = 300;

/** Tells the object of a repeated request from one that somebody else has created under its name. */
const requestAnnotation = "hybrid/request";

export interface KubectlOptions extends RunOptions {
  readonly variables?: NodeJS.ProcessEnv;
  /** The command changes nothing, so the cluster is not named first. */
  readonly readsOnly?: boolean;
}

/** The parts of the StackContext that a cluster uses. */
interface Means {
  readonly wait: Wait;
  readonly run: RunProgram;
  readonly prepare: (needs: Needs) => Promise<void>;
}

/** A JSON patch addresses list items by position, so a second one can hit another item. */
const isRepeatable = ({ method, contentType }: Call): boolean =>
  method !== "POST" && contentType !== "application/json-patch+json";

/**
 * The Kubernetes API of a stack. The first request proves the cluster's identity, and fails at once if no API server
 * answers. Later ones change to another API server, and outlast a broken connection.
 */
export class Cluster {
  #reconnecting: Promise<void> | undefined;

  public constructor(
    private readonly servers: ApiServers,
    private readonly context: Means,
    private readonly isPatient = true,
    private readonly changesData = true,
    private readonly guard: () => Promise<void> = () => Promise.resolve(),
  ) {}

  /** The same cluster for a look that must not wait: each API server gets one try. */
  public get impatient(): Cluster {
    return new Cluster(this.servers, this.context, false, this.changesData, this.guard);
  }

  /** The same cluster for Jobs that only list backups. Like a look, they need no selected stack. */
  public get forListing(): Cluster {
    return new Cluster(this.servers, this.context, this.isPatient, false, this.guard);
  }

  /** The same cluster with a check before each write, and before each repetition of one. */
  public guardedBy(check: () => Promise<void>): Cluster {
    const guard = (): Promise<void> => this.guard().then(check);
    return new Cluster(this.servers, this.context, this.isPatient, this.changesData, guard);
  }

  /** A POST and a JSON patch are sent only once; `create` is safe to repeat. @throws ApiError, UnreachableError */
  public async ask(call: Call): Promise<Json> {
    const text = await this.askText(call);
    return text === "" ? null : (JSON.parse(text) as Json);
  }

  public async askText(call: Call): Promise<string> {
    if (call.method !== "GET") await this.announce();
    if (!isRepeatable(call)) return (await this.#answering()).askText(call);
    return this.#repeat(call.method, (connection, isRepeat) =>
      connection.askText(call).catch((error: unknown) => {
        if (isRepeat && call.method === "DELETE" && isNotFound(error)) return "";
        throw error;
      }),
    );
  }

  /** The caller names the kind: `const pods: readonly Pod[] = await cluster.list("/api/v1/pods")`. */
  public async list(path: string, query: Call["query"] = {}): Promise<readonly JsonObject[]> {
    return objectsAt(await this.ask({ method: "GET", path, query }), "items");
  }

  /** The object at a path; undefined if there is none. */
  public async find(path: string, query: Call["query"] = {}): Promise<JsonObject | undefined> {
    const object = await this.ask({ method: "GET", path, query }).catch(ignoreNotFound);
    return object as JsonObject | undefined;
  }

  /** As `list`, but empty if the cluster does not have the kind. */
  public async findAll(path: string, query: Call["query"] = {}): Promise<readonly JsonObject[]> {
    return objectsAt(await this.find(path, query), "items");
  }

  /** Changes fields of an object by a merge patch. */
  public async patch(path: string, body: Json, query: Call["query"] = {}): Promise<void> {
    const contentType = "application/merge-patch+json";
    await this.ask({ method: "PATCH", path, query, body, contentType });
  }

  /** Starts the deletion of an object, if it exists. @param body its `DeleteOptions` */
  public async remove(path: string, body?: JsonObject): Promise<void> {
    await this.ask({ method: "DELETE", path, ...(body && { body }) }).catch(ignoreNotFound);
  }

  /**
   * Creates an object exactly once, also if the connection breaks. A `generateName` is completed here.
   *
   * @param path of the collection
   * @throws ApiError with status 409 if another object has the name
   */
  public async create(
    path: string,
    object: Json,
    manager: string = fieldManager,
  ): Promise<JsonObject> {
    const query = { fieldManager: manager };
    const id = randomBytes(8).toString("hex");
    const { metadata }: KubernetesObject = objectAt(object);
    const [givenName, prefix] = [metadata?.name ?? "", metadata?.generateName ?? ""];
    const name = givenName || prefix.slice(0, 58) + id.slice(0, 5);
    const body = mergeJson(object, {
      metadata: { name, annotations: { [requestAnnotation]: id } },
    });
    await this.announce();
    return this.#repeat("POST", async (connection, isRepeat) => {
      try {
        return (await connection.ask({ method: "POST", path, query, body })) as JsonObject;
      } catch (error) {
        if (!isRepeat || !(error instanceof ApiError) || error.status !== 409) throw error;
        const found = objectAt(await connection.ask({ method: "GET", path: `${path}/${name}` }));
        if (annotationOf(found, requestAnnotation) !== id) throw error;
        return found;
      }
    });
  }

  /** The lines of a streamed response. A stream that breaks is not opened again: only the caller knows where it was. */
  public async *lines(
    path: string,
    query: Readonly<Record<string, string>>,
    signal?: AbortSignal,
  ): AsyncGenerator<string> {
    yield* (await this.#answering()).lines(path, query, signal);
  }

  /** The response of each API server, for what each one counts by itself. */
  public async askEach(path: string): Promise<readonly string[]> {
    const connections = await this.servers.all();
    return Promise.all(
      connections.map((connection) => connection.askText({ method: "GET", path })),
    );
  }

  /** The clock of an API server, in milliseconds. */
  public serverTime(): Promise<number | undefined> {
    return this.#repeat("GET", (connection) => connection.serverTime());
  }

  /** After a failed request: whether an API server runs, and gets no answer from etcd. */
  public lacksEtcd(): Promise<boolean> {
    return this.servers.lacksEtcd();
  }

  /** The URL of an API server that answers now. */
  public async server(): Promise<string> {
    return (await this.#answering()).server;
  }

  /** Proves the cluster's identity, and names it on standard error, once. Each write does so; a question can come first. */
  public async announce(): Promise<void> {
    await this.servers.announce(this.changesData);
    await this.guard();
  }

  /** The arguments and variables of `kubectl` for an API server that answers now, for a caller that starts it in a pipe. */
  public async kubectlCall(args: readonly string[], { readsOnly }: KubectlOptions = {}) {
    await this.context.prepare({ tools: ["kubectl"] });
    if (!readsOnly) await this.announce();
    const options = [`--server=${await this.server()}`];
    // `--server` clears the `tls-server-name` of the kubeconfig.
    if (this.servers.tlsName) options.push(`--tls-server-name=${this.servers.tlsName}`);
    // The words after `--` are those of a command in a pod.
    const end = args.includes("--") ? args.indexOf("--") : args.length;
    return { args: args.toSpliced(end, 0, ...options), variables: this.servers.variables };
  }

  /** Runs `kubectl` once, whatever its exit code. */
  public async kubectl(args: readonly string[], options: KubectlOptions = {}): Promise<RunResult> {
    const call = await this.kubectlCall(args, options);
    const variables = { ...options.variables, ...call.variables };
    return this.context.run("kubectl", call.args, { ...options, variables });
  }

  #answering(): Promise<Connection> {
    return this.#patiently(() => this.servers.probe());
  }

  #repeat<T>(
    method: Call["method"],
    send: (connection: Connection, isRepeat: boolean) => Promise<T>,
  ): Promise<T> {
    let sent = 0;
    const attempt = async (connection: Connection): Promise<T> => {
      if (method !== "GET") await this.guard();
      return send(connection, sent++ > 0);
    };
    return this.#patiently(() => this.servers.use(attempt));
  }

  async #patiently<T>(attempt: () => Promise<T>): Promise<T> {
    await this.servers.all();
    const { clock } = this.context.wait;
    let end: number | undefined;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        end ??= clock.milliseconds() + patienceSeconds * 1_000;
        if (!this.isPatient || !isCut(error) || clock.milliseconds() >= end) throw error;
        await (this.#reconnecting ??= this.#reconnect(error).finally(
          () => (this.#reconnecting = undefined),
        ));
      }
    }
  }

  /** Waits for an API server. Parallel requests share the wait, and its lines of progress. */
  async #reconnect(cause: unknown): Promise<void> {
    let looks = 0;
    // The first look is a pause: the servers were asked just now.
    const look = async () => (looks++ === 0 ? new NotYet() : this.servers.probe());
    const options = { what: "the Kubernetes API", seconds: patienceSeconds, pollSeconds: 2 };
    await this.context.wait.until(look, options).catch((error: unknown) => {
      // A caller tells a lost connection from other failures by its class.
      throw error instanceof WaitTimeoutError ? cause : error;
    });
  }
}
