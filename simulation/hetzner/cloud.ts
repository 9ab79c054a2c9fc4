import { type FaultKind, Faults } from "../faults";
import type { Collection, Store } from "../store";
import { VendorError } from "../vendorError";
import type {
  Firewall,
  Image,
  Named,
  Network,
  PlacementGroup,
  PrimaryIp,
  Server,
  Volume,
} from "./objects";

const tokenLength = 64;

/** It has the right form, but Hetzner rejects it. */
export const revokedToken = "revoked".padEnd(tokenLength, "0");

export interface Kinds {
  readonly server: Server;
  readonly primary_ip: PrimaryIp;
  readonly firewall: Firewall;
  readonly placement_group: PlacementGroup;
  readonly network: Network;
  readonly volume: Volume;
  readonly image: Image;
  readonly ssh_key: Named;
}
export type Kind = keyof Kinds;

const displayNames: Readonly<Record<Kind, string>> = {
  server: "server",
  primary_ip: "primary IP",
  firewall: "firewall",
  placement_group: "placement group",
  network: "network",
  volume: "volume",
  image: "image",
  ssh_key: "SSH key",
};

/** Smaller ids are reserved for Hetzner's images. */
const firstId = 1_000;

/** Errors of injected faults. */
const faults: Readonly<Record<FaultKind, readonly [message: string, code: string]>> = {
  stockExhausted: ["error during placement", "resource_unavailable"],
  rateLimited: ["limit of 3600 requests per hour reached", "rate_limit_exceeded"],
  conflict: ["resource has been changed during the request, please retry", "conflict"],
  locked: ["resource is locked by another action", "locked"],
  serverError: ["an unexpected server error occurred", "server_error"],
  timeout: ["the request could not be answered in time", "timeout"],
  answerLost: ["the request could not be answered in time", "timeout"],
  taskFailed: ["action failed", "action_failed"],
  storageFull: ["no space left in location", "no_space_left_in_location"],
};

export const invalidInput = (field: string, reason: string): VendorError =>
  new VendorError(`invalid input in field '${field}': ${reason}`, "invalid_input");

/** A simulated Hetzner Cloud project. */
export class HetznerCloud {
  readonly #faults: Faults;
  #isInRequest = false;

  /** @param token of the client; default: all requests are authorized */
  public constructor(
    public readonly store: Store,
    private readonly token?: string,
  ) {
    this.#faults = new Faults(store);
  }

  /**
   * Executes a request completely or not at all, unless it fails because of an injected fault. A nested
   * request is part of the outer one.
   *
   * @param operation such as `create_server`
   */
  public request<T>(operation: string, work: () => T): T {
    if (this.#isInRequest) return work();
    if (
      this.token === revokedToken ||
      (this.token !== undefined && this.token.length !== tokenLength)
    ) {
      throw new VendorError("unable to authenticate", "unauthorized");
    }
    const fault = this.#faults.take("hetzner", operation);
    const failure = fault && new VendorError(...faults[fault]);
    if (failure !== undefined && fault !== "answerLost") throw failure;
    this.#isInRequest = true;
    try {
      const result = this.store.transaction(work);
      if (failure !== undefined) throw failure;
      return result;
    } finally {
      this.#isInRequest = false;
    }
  }

  /** The same project for a client with this token. */
  public withToken(token: string): HetznerCloud {
    return new HetznerCloud(this.store, token);
  }

  #collection<K extends Kind>(kind: K): Collection<Kinds[K]> {
    return this.store.collection<Kinds[K]>(`hetzner ${kind}`);
  }

  public all<K extends Kind>(kind: K): readonly Kinds[K][] {
    return this.#collection(kind)
      .entries()
      .map(([, object]) => object);
  }

  /** All objects of the project, by kind and age. */
  public allObjects(): readonly { readonly kind: Kind; readonly id: number }[] {
    return (Object.keys(displayNames) as Kind[]).flatMap((kind) =>
      this.all(kind).map(({ id }) => ({ kind, id })),
    );
  }

  public find<K extends Kind>(kind: K, id: number): Kinds[K] | undefined {
    return this.#collection(kind).get(`${id}`);
  }

  /** @throws VendorError if it does not exist */
  public get<K extends Kind>(kind: K, id: number): Kinds[K] {
    const object = this.find(kind, id);
    if (object !== undefined) return object;
    throw new VendorError(`${displayNames[kind]} with ID '${id}' not found`, "not_found");
  }

  /** Adds an object with a new id. */
  public add<K extends Kind>(kind: K, object: Omit<Kinds[K], "id">): Kinds[K] {
    const id = firstId + this.store.next("hetzner id");
    if (this.find(kind, id) !== undefined) return this.add(kind, object);
    return this.#put(kind, { ...object, id } as unknown as Kinds[K]);
  }

  /** Adds an object that the owner created earlier, unless its id is known. */
  public include<K extends Kind>(kind: K, object: Kinds[K]): void {
    if (this.find(kind, object.id) === undefined) this.#put(kind, object);
  }

  public change<K extends Kind>(kind: K, id: number, changes: Partial<Kinds[K]>): Kinds[K] {
    return this.#put(kind, { ...this.get(kind, id), ...changes });
  }

  #put<K extends Kind>(kind: K, object: Kinds[K]): Kinds[K] {
    const { id, name }: Named = object;
    const isUsed = this.all(kind).some((other: Named) => other.name === name && other.id !== id);
    if (isUsed && kind !== "image") {
      const subject = kind === "server" ? "server name" : "name";
      throw new VendorError(`${subject} is already used`, "uniqueness_error");
    }
    this.#collection(kind).put(`${id}`, object);
    return object;
  }

  public remove(kind: Kind, id: number): void {
    this.#collection(kind).remove(`${id}`);
  }

  /** @throws VendorError if the object does not exist, is protected or is in use */
  public delete(kind: Kind, id: number): void {
    this.request(`delete_${kind}`, () => {
      const object = this.get(kind, id);
      if ("protection" in object && object.protection.delete) {
        throw new VendorError(
          `${displayNames[kind]} with ID '${id}' is delete protected`,
          "protected",
        );
      }
      if (this.#isInUse(kind, id)) {
        throw new VendorError(
          `${displayNames[kind]} with ID '${id}' is still in use`,
          "resource_in_use",
        );
      }
      this.remove(kind, id);
    });
  }

  #isInUse(kind: Kind, id: number): boolean {
    switch (kind) {
      case "firewall":
        return this.get(kind, id).serverIds.length > 0;
      case "placement_group":
        return this.all("server").some(({ placementGroupId }) => placementGroupId === id);
      case "primary_ip":
        return this.get(kind, id).assigneeId !== null;
      case "volume":
        return this.get(kind, id).serverId !== null;
      default:
        return false;
    }
  }
}
