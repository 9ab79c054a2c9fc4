import { type FaultKind, Faults } from "../faults";
import type { Collection, Store } from "../store";
import { VendorError } from "../vendorError";
import { proxmoxError, taskFailedCode } from "./home";
import type {
  AclEntry,
  HaResource,
  HaRule,
  PciMapping,
  Role,
  StoredFile,
  Token,
  User,
  Vm,
  Volume,
} from "./objects";

/** The client of a request. */
export interface Caller {
  /** `user@realm` or `user@realm!token` */
  readonly account: string;
}

export const root: Caller = { account: "root@pam" };

interface Kinds {
  readonly vm: Vm;
  readonly volume: Volume;
  readonly file: StoredFile;
  readonly mapping: PciMapping;
  readonly haResource: HaResource;
  readonly haRule: HaRule;
  readonly role: Role;
  readonly user: User;
  readonly token: Token;
  readonly acl: AclEntry;
}
type Kind = keyof Kinds;
const kinds = [
  "vm",
  "volume",
  "file",
  "mapping",
  "haResource",
  "haRule",
  "role",
  "user",
  "token",
  "acl",
] as const;

/** Errors of injected faults. */
const faults: Readonly<Record<FaultKind, readonly [reason: string, code: string]>> = {
  rateLimited: ["Service Unavailable", "503"],
  conflict: ["detected modified configuration - file changed by other user? Try again.", "500"],
  locked: ["VM is locked (backup)", "500"],
  serverError: ["Internal Server Error", "500"],
  timeout: ["got timeout", "500"],
  answerLost: ["Connection timed out", "596"],
  stockExhausted: ["start failed: QEMU exited with code 1", taskFailedCode],
  taskFailed: ["command failed: interrupted by signal", taskFailedCode],
  storageFull: ["zfs error: cannot create dataset: out of space", taskFailedCode],
};

/** The errors for a missing object, where they do not end with "does not exist". */
const absences: Readonly<Partial<Record<Kind, (id: string) => string>>> = {
  mapping: (id) => `mapping '${id}' not found`,
  haResource: (id) => `no such resource '${id}'`,
  haRule: (id) => `no such ha rule '${id}'`,
  user: (id) => `no such user ('${id}')`,
  token: (id) => id.replace(/(.*)!(.*)/, "no such token '$2' for user '$1'"),
};

/** The simulated Proxmox cluster at home. */
export class ProxmoxCluster {
  readonly #faults: Faults;

  public constructor(
    public readonly store: Store,
    public readonly caller: Caller = root,
  ) {
    this.#faults = new Faults(store);
  }

  public objects<K extends Kind>(kind: K): Collection<Kinds[K]> {
    return this.store.collection<Kinds[K]>(`proxmox ${kind}`);
  }

  public all<K extends Kind>(kind: K): readonly Kinds[K][] {
    return this.objects(kind)
      .entries()
      .map(([, object]) => object);
  }

  /** @throws VendorError if it does not exist */
  public get<K extends Kind>(kind: K, id: string): Kinds[K] {
    const object = this.objects(kind).get(id);
    if (object !== undefined) return object;
    throw proxmoxError(500, absences[kind]?.(id) ?? `${kind} '${id}' does not exist`);
  }

  /** Adds an object. @throws VendorError if the id exists */
  public add<K extends Kind>(kind: K, id: string, object: Kinds[K]): Kinds[K] {
    if (this.objects(kind).get(id) !== undefined) {
      throw proxmoxError(500, `${kind} '${id}' already exists`);
    }
    this.objects(kind).put(id, object);
    return object;
  }

  /** All objects of the cluster, by kind and age. */
  public allObjects(): readonly { readonly kind: string; readonly id: string }[] {
    return kinds.flatMap((kind) =>
      this.objects(kind)
        .entries()
        // Files on two hosts have the same id, but different keys.
        .map(([key, object]) => ({ kind, id: "fileName" in object ? object.id : key })),
    );
  }

  /** Executes a request completely or not at all, unless it fails because of an injected fault. */
  public request<T>(operation: string, work: () => T): T {
    const fault = this.#faults.take("proxmox", operation);
    const failure = fault && new VendorError(...faults[fault]);
    if (failure !== undefined && fault !== "answerLost") throw failure;
    const result = this.store.transaction(work);
    if (failure !== undefined) throw failure;
    return result;
  }

  /**
   * Executes a request that starts a task, and waits for the task. Errors of `check` have an HTTP status
   * as their code, errors of `work` have `taskFailedCode`.
   *
   * @param type of the task: `qmcreate`, `download`, …
   * @param check runs before the task starts
   */
  public task<T>(
    operation: string,
    [type, id, node]: readonly [type: string, id: string, node: string],
    check: () => void,
    work: () => T,
  ): T {
    return this.request(operation, () => {
      check();
      try {
        return work();
      } catch (error) {
        if (!(error instanceof VendorError)) throw error;
        const upid = `UPID:${node}:${type}:${id}:${this.caller.account}:`;
        const reason = `task "${upid}" failed to complete with exit code: ${error.message}`;
        throw new VendorError(reason, taskFailedCode);
      }
    });
  }
}
