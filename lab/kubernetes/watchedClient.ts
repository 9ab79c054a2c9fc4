import { once } from "node:events";
import { Connection } from "../../components/shared/kubernetes/connection";
import { objectsAt, textAt } from "../../base/json";
import { ApiClient, type ListFilter, UnknownKindError } from "./apiClient";
import { type ApiObject, uidOf } from "./apiObject";

type Objects = Map<string, ApiObject>;

/** Lists objects from memory, which a watch for each kind keeps up to date. */
export class WatchedClient extends ApiClient {
  readonly #kinds = new Map<string, Promise<Objects>>();
  readonly #changes = new EventTarget();
  #revision = 0;

  public static override fromKubeconfig(text: string, contextName?: string): WatchedClient {
    return new WatchedClient(Connection.fromKubeconfig(text, contextName));
  }

  /** Increases with each change of a listed kind. */
  public get revision(): number {
    return this.#revision;
  }

  /** Waits for a change after `revision`, at most `milliseconds`. */
  public async change(revision: number, milliseconds: number, signal: AbortSignal): Promise<void> {
    if (this.#revision > revision) return;
    const ending = AbortSignal.any([signal, AbortSignal.timeout(milliseconds)]);
    await once(this.#changes, "change", { signal: ending }).catch(() => undefined);
  }

  /** @param filter its label selector is a list of `key=value` and `key`; field selectors are not supported */
  public override async list(
    apiVersion: string,
    kind: string,
    { namespace, labelSelector = "" }: Omit<ListFilter, "fieldSelector"> = {},
  ): Promise<readonly ApiObject[]> {
    const labels = labelSelector.split(",").filter(Boolean);
    const objects = await this.#watched(apiVersion, kind);
    return [...objects.values()].filter(
      ({ metadata }) =>
        (namespace === undefined || metadata["namespace"] === namespace) &&
        labels.every((label) => {
          const [key = "", value] = label.split("=");
          const found = textAt(metadata, "labels", key);
          return value === undefined ? found !== "" : found === value;
        }),
    );
  }

  async #watched(apiVersion: string, kind: string): Promise<Objects> {
    const key = `${apiVersion}/${kind}`;
    const watched = this.#kinds.get(key) ?? this.#watch(apiVersion, kind);
    this.#kinds.set(key, watched);
    try {
      return await watched;
    } catch (error) {
      this.#kinds.delete(key);
      if (error instanceof UnknownKindError) return new Map();
      throw error;
    }
  }

  async #watch(apiVersion: string, kind: string): Promise<Objects> {
    const path = await this.pathOf(apiVersion, kind);
    const list = await this.connection.ask({ method: "GET", path });
    // The API server leaves both fields out of the items.
    const items = objectsAt(list, "items").map((item) => ({ ...item, apiVersion, kind }));
    const objects = new Map(
      (items as unknown as ApiObject[]).map((object) => [uidOf(object), object]),
    );
    const resourceVersion = textAt(list, "metadata", "resourceVersion");
    void this.#follow(path, resourceVersion, objects).finally(() => {
      this.#kinds.delete(`${apiVersion}/${kind}`);
      this.#announce();
    });
    return objects;
  }

  /** Follows changes until the API server ends the watch. The next `list` starts another one. */
  async #follow(path: string, resourceVersion: string, objects: Objects): Promise<void> {
    try {
      for await (const line of this.connection.lines(path, { watch: "true", resourceVersion })) {
        const { type, object } = JSON.parse(line) as { type: string; object: ApiObject };
        if (type === "ERROR") return;
        if (type === "DELETED") objects.delete(uidOf(object));
        else objects.set(uidOf(object), object);
        this.#announce();
      }
    } catch {
      // The next `list` reports the error.
    }
  }

  #announce(): void {
    this.#revision += 1;
    this.#changes.dispatchEvent(new Event("change"));
  }
}
