import { randomBytes } from "node:crypto";
import { Duplex, PassThrough } from "node:stream";
import type { Call } from "../../../components/shared/kubernetes/connection";
import { readsSecretsLabel, sandboxLabel } from "../../../components/vault/secrets/serviceSecret";
import type { JsonObject } from "../../../base/json";
import type { Event, OwnerReference } from "../../../base/kubernetes/kinds/builtIn";
import { shellQuote } from "../../../base/shell";
import { NotYet, WaitTimeoutError } from "../../base/wait";
import { createdAt, nameOf, newestBy, uidOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";

/** Longer than any run. The pods of a killed run end then, and the next run removes its namespace. */
export const lifetimeSeconds = 7_200;

const namespaces = "/api/v1/namespaces";

export interface NewObject extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonObject;
}

/** The end of a command in a pod. */
export interface Outcome {
  readonly isOk: boolean;
  /** Both outputs, on one line. */
  readonly output: string;
}

/** Prints one line for a command: its index, exit code and output. A new pod or Service may miss the first attempt. */
const attemptFunction = `set -f
attempt() {
  index=$1 left=$2; shift 2
  while output=$(timeout 5 "$@" 2>&1); code=$?; [ $code != 0 ] && [ $((left -= 1)) != 0 ]; do sleep 1; done
  echo $index $code $output | cut -c 1-500
}`;

/** A namespace for the objects of one run. */
export class Sandbox {
  public readonly name = `hybrid-verify-${randomBytes(3).toString("hex")}`;
  /** Makes Kubernetes delete an object outside of the namespace with it. */
  public owner: OwnerReference = {};

  public constructor(
    public readonly context: Pick<StackContext, "cluster" | "wait" | "interruption">,
    public readonly timeoutSeconds: number,
  ) {}

  /** Creates the namespace, and removes those of killed runs. */
  public async open(): Promise<void> {
    const labels = {
      [sandboxLabel]: "true",
      // Some pods use the host network, as containerd does.
      "pod-security.kubernetes.io/enforce": "privileged",
      ...readsSecretsLabel,
    };
    const metadata = { name: this.name, labels };
    const created = await this.create(namespaces, {
      apiVersion: "v1",
      kind: "Namespace",
      metadata,
    });
    this.owner = { apiVersion: "v1", kind: "Namespace", name: this.name, uid: uidOf(created) };
    for (const namespace of await this.list(namespaces, { labelSelector: sandboxLabel })) {
      if (
        Date.parse(createdAt(created)) - Date.parse(createdAt(namespace)) >
        lifetimeSeconds * 1_000
      )
        await this.remove(nameOf(namespace));
    }
    // The API server refuses pods until it exists.
    await this.until(() => this.get(this.path("v1", "serviceaccounts/default")), Boolean);
  }

  /** Starts the deletion, which Kubernetes completes by itself. It also works after Ctrl-C. */
  public async remove(name = this.name): Promise<void> {
    await this.context.cluster.remove(`${namespaces}/${name}`);
  }

  /** @param resource such as `pods` or `pods/client` */
  public path(apiVersion: string, resource: string): string {
    return `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/${this.name}/${resource}`;
  }

  public async create(path: string, body: JsonObject, manager?: string): Promise<JsonObject> {
    this.context.interruption.throwIfAborted();
    return this.context.cluster.create(path, body, manager);
  }

  /** Creates an object in the namespace. @param resource the plural of its kind */
  public add(resource: string, object: NewObject): Promise<JsonObject> {
    return this.create(this.path(object.apiVersion, resource), object);
  }

  /** @returns undefined if the object or its kind does not exist */
  public get(path: string): Promise<JsonObject | undefined> {
    return this.context.cluster.find(path);
  }

  public list(path: string, query?: Call["query"]): Promise<readonly JsonObject[]> {
    return this.context.cluster.findAll(path, query);
  }

  /** The message of the newest warning about an object; empty without one. */
  public async warningOf(kind: string, name: string): Promise<string> {
    const fieldSelector = `type=Warning,involvedObject.kind=${kind},involvedObject.name=${name}`;
    const timeOf = (event: Event): string => event.lastTimestamp ?? event.eventTime ?? "";
    const events: readonly Event[] = await this.list(this.path("v1", "events"), { fieldSelector });
    return newestBy(events, timeOf)?.message?.replaceAll(/\s+/g, " ") ?? "";
  }

  /** Repeats `look` until its result is done, or the time is over. @returns the last result */
  public async until<T>(
    look: () => Promise<T>,
    isDone: (result: T) => boolean,
    seconds = this.timeoutSeconds,
  ): Promise<T> {
    const results: T[] = [];
    const attempt = async (): Promise<T | NotYet> => {
      const result = (results[0] = await look());
      return isDone(result) ? result : new NotYet();
    };
    const limit = { seconds: Math.min(seconds, this.timeoutSeconds), pollSeconds: 1 };
    return this.context.wait
      .until(attempt, { what: "the Kubernetes API", ...limit, isSilent: true })
      .catch((error: unknown) => {
        if (error instanceof WaitTimeoutError && results.length > 0) return results[0] as T;
        throw error;
      });
  }

  /** A TCP connection that a pod opens. Its error has the message of `nc` or kubectl. */
  public connect(pod: string, host: string, port: string): Duplex {
    const [readable, writable] = [new PassThrough(), new PassThrough()];
    const closed = new AbortController();
    // Node takes a pair of its own streams, but its types know only a pair of web streams.
    const pair = { readable, writable } as unknown as Parameters<typeof Duplex.from>[0];
    const connection = Duplex.from(pair).on("close", () => {
      closed.abort();
    });
    const netcat = ["nc", "-w", "10", host, port];
    const args = ["exec", "--stdin", "--namespace", this.name, pod, "--", ...netcat];
    this.context.cluster
      .kubectl(args, {
        stdio: "pipe",
        signal: closed.signal,
        interrupts: "nobody",
        onStart: ({ stdin, stdout }) => {
          if (stdin) writable.pipe(stdin);
          stdout?.pipe(readable, { end: false });
        },
      })
      .then(({ code, stderr, bytes }) => {
        if (code === 0 || bytes.length > 0) return readable.end();
        // Some builds of `nc` fail without a message.
        const message = /^(?!command terminated|[EW]\d{4} ).+/m.exec(stderr)?.[0];
        throw new Error(message ?? "a refusal or a timeout");
      })
      .catch((error: unknown) => connection.destroy(error as Error));
    return connection;
  }

  /**
   * Runs commands in a pod at the same time, each for at most five seconds an attempt.
   *
   * @returns their outcomes, in the same order
   * @throws Error if the pod cannot be entered
   */
  public async exec(
    pod: string,
    commands: readonly (readonly string[])[],
    attempts = 3,
  ): Promise<readonly Outcome[]> {
    const { cluster, interruption } = this.context;
    const calls = commands.map(
      (words, index) => `attempt ${index} ${attempts} ${words.map(shellQuote).join(" ")} &`,
    );
    const script = [attemptFunction, ...calls, "wait"].join("\n");
    const args = ["exec", "--namespace", this.name, pod, "--", "sh", "-c", script];
    const { stdout, stderr } = await cluster.kubectl(args, {
      signal: interruption,
      // Ctrl-C reaches it as `signal`, so that its end is not taken for a fault of the cluster.
      interrupts: "nobody",
      timeoutSeconds: 90,
    });
    interruption.throwIfAborted();
    return commands.map((_, index) => {
      const [, code, output = ""] = new RegExp(`^${index} (\\d+) ?(.*)$`, "m").exec(stdout) ?? [];
      if (code !== undefined) return { isOk: code === "0", output };
      throw new Error(
        `kubectl exec failed: ${stderr.trim().replace(/^.*\n/s, "") || "no response"}`,
      );
    });
  }
}
