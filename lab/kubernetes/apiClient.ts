import { setTimeout as sleep } from "node:timers/promises";
import { type Call, Connection, isNotFound } from "../../components/shared/kubernetes/connection";
import { type Json, objectsAt, textAt } from "../../base/json";
import { type ApiObject, type ObjectReference, referenceTo } from "./apiObject";

/** The API server does not serve the kind. */
export class UnknownKindError extends Error {
  public constructor(apiVersion: string, kind: string) {
    super(
      `no matches for kind "${kind}" in version "${apiVersion}". ` +
        `Fix: create its CustomResourceDefinition first, and add it to "dependsOn"`,
    );
  }
}

export interface ListFilter {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

export interface ApplyOptions {
  /** Field manager, which owns the fields of the object. */
  readonly manager: string;
  /** Takes fields from other managers. Without it, a conflict is an error. */
  readonly takesOver?: boolean;
  readonly isDryRun?: boolean;
  /** Namespace of a namespaced object that names none. */
  readonly namespace?: string | undefined;
}

export type ApiReader = Pick<ApiClient, "get" | "list">;

/** The API server serves a new kind within a second; a busy one takes longer. */
const servingMilliseconds = 60_000;
const pollMilliseconds = 100;

/** Reads and writes objects of any kind. */
export class ApiClient {
  /** Path of each kind, with `{namespace}` for a namespaced one. */
  readonly #paths = new Map<string, string>();

  public constructor(protected readonly connection: Connection) {}

  public static fromKubeconfig(text: string, contextName?: string): ApiClient {
    return new ApiClient(Connection.fromKubeconfig(text, contextName));
  }

  public close(): void {
    this.connection.close();
  }

  async #discover(apiVersion: string): Promise<void> {
    const group = apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
    const found = await this.connection
      .ask({ method: "GET", path: group })
      .catch((error: unknown) => {
        if (isNotFound(error)) return null;
        throw error;
      });
    for (const resource of objectsAt(found, "resources")) {
      const plural = textAt(resource, "name");
      if (plural.includes("/")) continue;
      const scope = resource["namespaced"] === true ? "/{namespace}" : "";
      this.#paths.set(`${apiVersion}/${textAt(resource, "kind")}`, `${group}${scope}/${plural}`);
    }
  }

  /** @param namespace left out for the objects of all namespaces */
  protected async pathOf(apiVersion: string, kind: string, namespace?: string): Promise<string> {
    const key = `${apiVersion}/${kind}`;
    if (!this.#paths.has(key)) await this.#discover(apiVersion);
    const path = this.#paths.get(key);
    if (path === undefined) throw new UnknownKindError(apiVersion, kind);
    const scope = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    return path.replace("/{namespace}", scope);
  }

  async #objectPath({ apiVersion, kind, namespace, name }: ObjectReference): Promise<string> {
    const path = await this.pathOf(apiVersion, kind, namespace ?? "default");
    return `${path}/${encodeURIComponent(name)}`;
  }

  /** Waits until the API server serves a kind whose definition was just created. */
  public async awaitKind(apiVersion: string, kind: string, signal?: AbortSignal): Promise<void> {
    const deadline = Date.now() + servingMilliseconds;
    for (;;) {
      try {
        await this.pathOf(apiVersion, kind);
        return;
      } catch (error) {
        const isFinal = signal?.aborted === true || Date.now() > deadline;
        if (!(error instanceof UnknownKindError) || isFinal) throw error;
        await sleep(pollMilliseconds);
      }
    }
  }

  /** Watches an object until it has changed or is deleted, for at most a second. */
  public awaitChange(known: ApiObject): Promise<void> {
    const { apiVersion, kind, namespace, name } = referenceTo(known);
    const resourceVersion = textAt(known, "metadata", "resourceVersion");
    const filter = { namespace, resourceVersion, fieldSelector: `metadata.name=${name}` };
    return this.awaitMatch(apiVersion, kind, filter, () => true);
  }

  /**
   * Watches objects until one matches, for at most a second.
   * @param filter without `resourceVersion`, the watch starts with the existing objects
   */
  public async awaitMatch(
    apiVersion: string,
    kind: string,
    { namespace, ...filter }: ListFilter & { readonly resourceVersion?: string },
    matches: (object: ApiObject) => boolean,
  ): Promise<void> {
    const path = await this.pathOf(apiVersion, kind, namespace);
    const query = { ...filter, watch: "true", timeoutSeconds: "1" };
    // A frozen server does not end the watch.
    for await (const line of this.connection.lines(path, query, AbortSignal.timeout(5_000))) {
      if (matches((JSON.parse(line) as { readonly object: ApiObject }).object)) return;
    }
  }

  /** Undefined if the object or its kind does not exist. */
  public async get(reference: ObjectReference): Promise<ApiObject | undefined> {
    try {
      const path = await this.#objectPath(reference);
      return (await this.connection.ask({ method: "GET", path })) as ApiObject;
    } catch (error) {
      if (isNotFound(error) || error instanceof UnknownKindError) return undefined;
      throw error;
    }
  }

  /** Empty if the API server does not serve the kind. */
  public async list(
    apiVersion: string,
    kind: string,
    { namespace, ...query }: ListFilter = {},
  ): Promise<readonly ApiObject[]> {
    try {
      const path = await this.pathOf(apiVersion, kind, namespace);
      const list = await this.connection.ask({ method: "GET", path, query });
      // The API server leaves both fields out of the items.
      return objectsAt(list, "items").map((item) => ({ ...item, apiVersion, kind }) as ApiObject);
    } catch (error) {
      if (error instanceof UnknownKindError) return [];
      throw error;
    }
  }

  /** Creates or changes an object by server-side apply. */
  public async apply(object: ApiObject, options: ApplyOptions): Promise<ApiObject> {
    const { manager, takesOver = false, isDryRun = false } = options;
    const reference = referenceTo(object);
    const namespace = reference.namespace ?? options.namespace;
    const call: Call = {
      method: "PATCH",
      path: await this.#objectPath({ ...reference, namespace }),
      query: {
        fieldManager: manager,
        force: takesOver ? "true" : undefined,
        dryRun: isDryRun ? "All" : undefined,
      },
      body: object,
      contentType: "application/apply-patch+yaml",
    };
    return (await this.connection.ask(call)) as ApiObject;
  }

  /** Merges `patch` into an object; null removes a field. Ignores an object that does not exist. */
  public async patch(
    reference: ObjectReference,
    patch: Json,
    subresource?: "status",
  ): Promise<void> {
    const path = await this.#objectPath(reference);
    const call: Call = {
      method: "PATCH",
      path: subresource === undefined ? path : `${path}/${subresource}`,
      body: patch,
      contentType: "application/merge-patch+json",
    };
    await this.connection.ask(call).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }

  /**
   * Starts a deletion. Ignores an object that does not exist.
   *
   * @param isForced deletes the object at once: no grace period, and no wait for its dependents
   */
  public async delete(reference: ObjectReference, { isForced = false } = {}): Promise<void> {
    try {
      const path = await this.#objectPath(reference);
      const body = {
        apiVersion: "v1",
        kind: "DeleteOptions",
        propagationPolicy: isForced ? "Background" : "Foreground",
        ...(isForced && { gracePeriodSeconds: 0 }),
      };
      await this.connection.ask({ method: "DELETE", path, body });
    } catch (error) {
      if (!isNotFound(error) && !(error instanceof UnknownKindError)) throw error;
    }
  }
}
