// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterAccess } from "../../../components/shared/kubernetes/clusterAccess";
import {
  ApiError,
  Connection,
  UnreachableError,
} from "../../../components/shared/kubernetes/connection";
import { clusterMarkPath } from "../../../config/names/clusterMark";
import { once } from "../../base/once";

/** How long the API server that answered last is asked alone. */
const headStartMilliseconds = 1_500;
const probeSeconds = 10;
/** An API server gives its own look at etcd two seconds. */
const readinessSeconds = 5;

/** Requests to which a working API server stays silent, such as for the log of a node that is down. */
const unanswerable = new WeakSet<Error>();

/** Whether the way to the API server is broken. 502 is what a proxy in front of it says then. */
export const isCut = (error: unknown): boolean =>
  (error instanceof UnreachableError && !unanswerable.has(error)) ||
  (error instanceof ApiError && error.status === 502);

/** Whether another API server may do better, as after the loss of an etcd member. */
export const isOfServer = (error: unknown): boolean =>
  isCut(error) || (error instanceof ApiError && error.status >= 500);

/** What is known of the cluster that has answered. */
export interface Identity {
  /** Such as `the cluster of the stack main`. */
  readonly name: string;
  /** Why nothing may be written to it. */
  readonly doubt?: Error;
}

/** A way into a cluster. */
export interface Route extends ClusterAccess {
  /** The value of KUBECONFIG that leads there. */
  readonly files: string;
  /** @throws UsageError in the cluster of another stack */
  readonly identify: (connection: Connection) => Promise<Identity>;
  /** Adds to the error of a first contact that fails. */
  readonly explain?: (error: Error) => void;
}

/** The API servers of one cluster, and which of them answers. Nothing is read before the first use. */
export class ApiServers {
  readonly #route: () => Route;
  /** The one that answered last is the first. */
  #connections: readonly Connection[] = [];
  #identity: Promise<Identity> | undefined;
  #probing: Promise<Connection> | undefined;
  #isNamed = false;
  #isClosed = false;

  public constructor(
    route: () => Route,
    private readonly note: (line: string) => void,
  ) {
    this.#route = once(route);
  }

  public get variables(): { readonly KUBECONFIG: string } {
    return { KUBECONFIG: this.#route().files };
  }

  public get tlsName(): string | undefined {
    return this.#route().credentials.servername;
  }

  /** All connections, after the first contact. */
  public async all(): Promise<readonly Connection[]> {
    await this.#identified();
    return this.#connections;
  }

  public async announce(changesData: boolean): Promise<void> {
    const { name, doubt } = await this.#identified();
    if (doubt !== undefined && changesData) throw doubt;
    if (!this.#isNamed) this.note(`using ${name} at ${this.#connections[0]?.server ?? ""}`);
    this.#isNamed = true;
  }

  /** Sends through the current API server. If that one fails, it sends once more through one that answers. */
  public async use<T>(send: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      return await send(this.#connections[0] ?? (await this.probe()));
    } catch (error) {
      if (!isOfServer(error)) throw error;
      return send(await this.probe()).catch((second: unknown) => {
        if (second instanceof UnreachableError && second.isTimeout) unanswerable.add(second);
        throw second;
      });
    }
  }

  /** An API server that answers now. Parallel requests share the search. @throws the error of the current one */
  public probe(): Promise<Connection> {
    return (this.#probing ??= this.#race().finally(() => (this.#probing = undefined)));
  }

  /** Whether an API server names etcd among its failed checks. That answer needs no etcd. */
  public async lacksEtcd(): Promise<boolean> {
    const answers = this.#connections.map((connection) =>
      connection.askText({ method: "GET", path: "/readyz", seconds: readinessSeconds }).then(
        () => false,
        (error: unknown) => error instanceof ApiError && error.message.includes("[-]etcd"),
      ),
    );
    return (await Promise.all(answers)).includes(true);
  }

  public close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.close();
  }

  /** A failed contact is not remembered: a cluster may come up while the command runs. */
  #identified(): Promise<Identity> {
    return (this.#identity ??= this.#contact().catch((error: unknown) => {
      this.#identity = undefined;
      throw error;
    }));
  }

  async #contact(): Promise<Identity> {
    const { server, otherServers = [], credentials, identify, explain } = this.#route();
    if (this.#connections.length === 0) {
      const first = new Connection(server, credentials);
      this.#connections = [first, ...otherServers.map((server) => first.to(server))];
    }
    await this.probe().catch((error: unknown) => {
      explain?.(error as Error);
      throw error;
    });
    return this.use(identify);
  }

  async #race(): Promise<Connection> {
    // A request that the command no longer waits for must not keep the process running.
    if (this.#isClosed) throw new Error("the command has ended");
    const all = this.#connections;
    // Reading an object needs etcd. A server that refuses this one has answered all the same.
    const ask = (connection: Connection): Promise<Connection> =>
      connection.askText({ method: "GET", path: clusterMarkPath, seconds: probeSeconds }).then(
        () => connection,
        (error: unknown) => {
          if (error instanceof ApiError && [403, 404].includes(error.status)) return connection;
          throw error;
        },
      );
    const first = Promise.race(all.slice(0, 1).map(ask));
    const alone = await Promise.race([
      first.catch((error: unknown) => {
        if (!isOfServer(error)) throw error;
        return undefined;
      }),
      sleep(headStartMilliseconds, undefined, { ref: false }),
    ]);
    const chosen =
      alone ??
      (await Promise.any([first, ...all.slice(1).map(ask)]).catch((error: unknown) => {
        throw (error as AggregateError).errors[0];
      }));
    this.#connections = [chosen, ...all.filter((connection) => connection !== chosen)];
    return chosen;
  }
}
