import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { text as textOf } from "node:stream/consumers";
import { stringify } from "yaml";
import { administratorCredentials } from "../../components/shared/certificates/credentials";
import { kubeconfig } from "../../components/shared/certificates/kubeconfig";
import { ApiError, type Call } from "../../components/shared/kubernetes/connection";
import { clusterMarkPath } from "../../config/names/clusterMark";
import { type Json, type JsonObject, mergeJson, textAt, valueAt } from "../../base/json";
import type { StateResource } from "../../base/pulumi/state";
import { Authority } from "../../simulation/certificates";
import { readyBody } from "./controlPlanes";
import { machineSecrets } from "./machineSecrets";
import { settingsInput } from "./settings";

/** A request as the API server gets it. `server` is the index of that server. */
export type FakeRequest = Call & {
  readonly query: Readonly<Record<string, string>>;
  readonly server: number;
};

/** Text, an object, lines that are streamed, or undefined for the usual answer. A thrown ApiError is the response. */
export type FakeAnswer = Json | AsyncIterable<string> | undefined;

export interface FakeClusterOptions {
  /** The stack in its mark. With `null` it has none, as a cluster of 0.4.0. */
  readonly stack?: string | null;
  /** The names of its control planes, each with an API server and a Node. */
  readonly controlPlanes?: readonly string[];
}

const groupPattern = String.raw`^/(api/v1|apis/[^/]+/[^/]+)`;
const collectionPattern = new RegExp(`${groupPattern}(/namespaces/[^/]+)?/[^/]+$`);

function matches(object: JsonObject, { labelSelector, fieldSelector }: FakeRequest["query"]) {
  const holds = (selector = "", read: (key: string) => Json | undefined): boolean =>
    (selector.match(/[^,(]+(\(.*?\))?/g) ?? []).every((term) => {
      const [, not, key = "", operator, values = ""] =
        /^\s*(!?)([^!= ]+) *(!=|==?|in|notin)? *\(?(.*?)\)?$/.exec(term) ?? [];
      const value = read(key);
      if (operator === undefined) return (value === undefined) === (not === "!");
      const isAmong = values.split(/, */).includes(textAt(value));
      return isAmong !== ["!=", "notin"].includes(operator);
    });
  return (
    holds(labelSelector, (key) => valueAt(object, "metadata", "labels", key)) &&
    holds(fieldSelector, (key) => valueAt(object, ...key.split(".")))
  );
}

const started: FakeCluster[] = [];
const projects: string[] = [];

/** Stops every fake cluster, and deletes every fake project. For `afterEach`. */
export function closeFakes(): void {
  for (const cluster of started.splice(0)) cluster.close();
  for (const project of projects.splice(0)) rmSync(project, { recursive: true, force: true });
}

/** API servers on port 6443 of loopback addresses, with an authority of their own and objects in memory. */
export class FakeCluster {
  /** By path, such as `/api/v1/namespaces/wiki/pods/wiki-0`. */
  public readonly objects = new Map<string, JsonObject>();
  /** Each request that has arrived, as `<method> <path>`. */
  public readonly requests: string[] = [];
  /** Each request that has changed something but a lease, as `<method> <resource>/<name>`. */
  public readonly changes: string[] = [];
  /** The indexes of the API servers that are down. */
  public readonly down = new Set<number>();
  /** Answers before the objects do, such as for a log or with a refusal. */
  public answer: (request: FakeRequest) => FakeAnswer | Promise<FakeAnswer> = () => undefined;
  /** Stands in for controllers. It runs after the response is decided. @param path of the object */
  public afterChange: (request: FakeRequest, path: string) => void = () => undefined;
  readonly #servers: Server[] = [];
  readonly #drops: { when: (request: FakeRequest) => boolean; isDone: boolean }[] = [];
  #seconds = 0;
  #cutUntil = 0;
  #uids = 0;

  private constructor(
    public readonly controlPlanes: readonly { readonly name: string; readonly address: string }[],
    public readonly secrets: Awaited<ReturnType<typeof machineSecrets>>,
    /** That of the administrator, with a context for each API server. */
    public readonly kubeconfig: string,
  ) {}

  public static async start(options: FakeClusterOptions = {}, attempts = 3): Promise<FakeCluster> {
    const { stack = "main", controlPlanes: names = ["talos-vps-cp-0"] } = options;
    const network = `127.${randomInt(100, 250)}.${randomInt(256)}`;
    const nodes = names.map((name, index) => ({ name, address: `${network}.${index + 1}` }));
    const secrets = await machineSecrets();
    const admin = await administratorCredentials("kubernetes", secrets.certs, new Date());
    const cluster = new FakeCluster(nodes, secrets, kubeconfig("hybrid", nodes, admin));
    started.push(cluster);
    const authority = new Authority(secrets.certs.k8s);
    const addresses = nodes.map(({ address }) => address);
    const signed = await authority.sign({ subject: "CN=api", names: addresses });
    for (const [index, { name, address }] of nodes.entries()) {
      const tls = { cert: signed.certificatePem, key: signed.privateKeyPem };
      const server = createServer(tls, (request, response) => {
        void cluster.#serve(index, request, response);
      });
      cluster.#servers.push(server);
      try {
        await once(server.listen(6443, address), "listening");
      } catch (error) {
        // Another test has drawn this network.
        if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE" || attempts === 1) throw error;
        cluster.close();
        return FakeCluster.start(options, attempts - 1);
      }
      cluster.set(`/api/v1/nodes/${name}`, {});
    }
    if (stack !== null) cluster.set(clusterMarkPath, { data: { stack } });
    return cluster;
  }

  /** What a state needs for `context.administrator()`. */
  public get resources(): readonly StateResource[] {
    const resource = (type: string, name: string, outputs: object) =>
      ({ type, urn: `urn:pulumi:main::hybrid::${type}::${name}`, outputs }) as StateResource;
    return [
      resource("talos:machine/secrets:Secrets", "secrets", { machineSecrets: this.secrets }),
      ...this.controlPlanes.map(({ name, address }) =>
        resource("hybrid:cluster:TalosNode", name, { hostname: name, address }),
      ),
    ];
  }

  /** Creates an object, or merges into it. */
  public set(objectPath: string, ...changes: readonly Json[]): void {
    const namespace = /namespaces\/([^/]+)\//.exec(objectPath)?.[1];
    const name = path.posix.basename(objectPath);
    const fresh = {
      metadata: { name, uid: `uid-${++this.#uids}`, ...(namespace && { namespace }) },
    };
    const before: Json = this.objects.get(objectPath) ?? fresh;
    this.objects.set(objectPath, changes.reduce<Json>(mergeJson, before) as JsonObject);
  }

  /** Breaks the connection of the next request that fits. With `isDone`, the server has carried it out. */
  public dropOnce(when: (request: FakeRequest) => boolean, { isDone = false } = {}): void {
    this.#drops.push({ when, isDone });
  }

  /** Breaks all connections for a time of the fake clock, which `onPause` reports. */
  public cut(seconds: number): void {
    this.#cutUntil = this.#seconds + seconds;
    for (const server of this.#servers) server.closeAllConnections();
  }

  /** For the option of `runHybrid` and `fakeMachine`. */
  public readonly onPause = (seconds: number): void => {
    this.#seconds = seconds;
  };

  public close(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  async #serve(server: number, message: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(message.url ?? "", "https://api");
    const body = await textOf(message).catch(() => "");
    const request = {
      method: message.method,
      path: url.pathname,
      query: Object.fromEntries(url.searchParams),
      contentType: message.headers["content-type"],
      ...(body && { body: JSON.parse(body) as Json }),
      server,
    } as FakeRequest;
    const isCut = this.down.has(server) || this.#seconds < this.#cutUntil;
    const index = isCut ? -1 : this.#drops.findIndex(({ when }) => when(request));
    const [drop] = index < 0 ? [] : this.#drops.splice(index, 1);
    if (isCut || drop?.isDone === false) return void message.socket.destroy();
    this.requests.push(`${request.method} ${request.path}`);
    try {
      const answer = (await this.answer(request)) ?? this.#usualAnswer(request);
      if (drop) return void message.socket.destroy();
      if (typeof answer === "object" && answer !== null && Symbol.asyncIterator in answer) {
        response.flushHeaders();
        for await (const line of answer) response.write(`${line}\n`);
        response.end();
      } else response.end(typeof answer === "string" ? answer : JSON.stringify(answer));
    } catch (error) {
      if (response.headersSent) return void message.socket.destroy();
      // 418 is not repeated, so a fault of a test's hook ends the command with its text.
      const { status = 418, reason, message: text } = error as Partial<ApiError>;
      response.writeHead(status).end(JSON.stringify({ reason, message: text }));
    }
  }

  #usualAnswer(request: FakeRequest): Json {
    if (request.method !== "GET") return this.#change(request);
    if (request.path === "/readyz") return readyBody;
    if (request.path === "/apis") return { groups: [] };
    if (!collectionPattern.test(request.path))
      return this.#existing(request.path.replace(/\/(scale|status)$/, ""));
    return { items: this.#listed(request).map(([, object]) => object) };
  }

  #listed({ path: list, query }: FakeRequest): (readonly [string, JsonObject])[] {
    const isIn = (own: string): boolean =>
      [own, own.replace(/\/namespaces\/[^/]+(?=\/)/, "")].some(
        (form) => path.posix.dirname(form) === list,
      );
    return [...this.objects].filter(([own, object]) => isIn(own) && matches(object, query));
  }

  #existing(objectPath: string): JsonObject {
    const object = this.objects.get(objectPath);
    if (object !== undefined) return object;
    throw new ApiError(404, "NotFound", `${objectPath.split("/").slice(-2).join(" ")} not found`);
  }

  /** Every patch is a merge patch. A POST to a subresource, such as an eviction, is only recorded. */
  #change(request: FakeRequest): Json {
    const { method, body = {}, contentType = "" } = request;
    const isCollection = collectionPattern.test(request.path);
    if (method === "DELETE" && isCollection) {
      const listed = this.#listed(request);
      return { items: listed.map(([own]) => this.#change({ ...request, path: own })) };
    }
    const name =
      textAt(body, "metadata", "name") ||
      `${textAt(body, "metadata", "generateName")}${this.changes.length}`;
    const own = isCollection
      ? `${request.path}/${name}`
      : request.path.replace(/\/(scale|status|eviction)$/, "");
    if (isCollection && this.objects.has(own))
      throw new ApiError(409, "AlreadyExists", `"${name}" already exists`);
    const before = isCollection || contentType.includes("apply") ? {} : this.#existing(own);
    if (request.query["dryRun"] !== undefined) return body;
    if (!own.includes("/leases/"))
      this.changes.push(`${method} ${own.split("/").slice(-2).join("/")}`);
    if (method === "DELETE" || (method === "PUT" && own === request.path)) this.objects.delete(own);
    if (method !== "DELETE" && (method !== "POST" || isCollection)) this.set(own, body);
    const result = this.objects.get(own) ?? before;
    this.afterChange(request, own);
    return result;
  }
}

/** The stack file with the sections of `settingsInput`. */
export const fakeStackFile = (overrides: object = {}): string =>
  stringify({
    config: Object.fromEntries(
      Object.entries(settingsInput(overrides)).map(([key, value]) => [`hybrid:${key}`, value]),
    ),
  });

/** Writes a project with these files, by their relative path. @returns its directory */
export function fakeProject(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-project-"));
  projects.push(directory);
  const all = { "Pulumi.yaml": "name: hybrid\nruntime: nodejs\n", "package.json": "{}", ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
  return directory;
}

/** A project as `hybrid up` leaves it, with the stack `main` in this cluster. */
export const deployedProject = (cluster: FakeCluster, stackFile = fakeStackFile()): string =>
  fakeProject({
    "Pulumi.main.yaml": stackFile,
    "keys/main.kubeconfig": cluster.kubeconfig,
    kubeconfig: cluster.kubeconfig,
  });
