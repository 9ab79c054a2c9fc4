import { setTimeout as sleep } from "node:timers/promises";
import { VendorError } from "../vendorError";
import {
  type UpdateRequest,
  type CreateRequest,
  type ExistingResource,
  InitFailedError,
  type ResourceModel,
  type ResourceContext,
} from "./model";
import type { Properties } from "./values";

/** Official providers start with one second. */
const firstPauseMilliseconds = 10;
const longestPauseMilliseconds = 160;

/** How often a provider retries a request, and after which errors. */
export interface RetryPolicy {
  readonly isTransient: (error: VendorError) => boolean;
  /** Including the first one. */
  readonly attempts: number;
}

/** The vendor's API, and the provider's error handling. */
export interface VendorAccess<Api> {
  readonly api: Api;
  readonly retryPolicy: RetryPolicy;
  readonly isGone: (error: VendorError) => boolean;
  /** Returns the message for the user, with the fix. */
  readonly explain: (error: VendorError) => string;
}

/** Sends the requests of one resource, with retries and error messages. */
export class Requests<Api> {
  public readonly api: Api;
  readonly #resource: string;

  public constructor(
    private readonly access: VendorAccess<Api>,
    private readonly subject: ResourceContext,
    id = "",
  ) {
    this.api = access.api;
    const { type, name } = subject;
    this.#resource = `${type.split(":").at(-1) ?? type} '${name === "" ? id : name}'`;
  }

  /** @param verb names the request in the error message */
  public async send<T>(
    verb: string,
    work: (api: Api) => T,
    { attempts, isTransient }: RetryPolicy = this.access.retryPolicy,
  ): Promise<T> {
    const { signal } = this.subject;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return work(this.api);
      } catch (error) {
        if (!(error instanceof VendorError)) throw error;
        if (attempt >= attempts || signal.aborted || !isTransient(error)) {
          const message = `${verb} ${this.#resource}: ${this.access.explain(error)}`;
          throw new VendorError(message, error.code);
        }
      }
      const pause = Math.min(firstPauseMilliseconds * 2 ** (attempt - 1), longestPauseMilliseconds);
      await sleep(pause, undefined, { signal }).catch(() => undefined);
    }
  }

  /**
   * Runs the later requests of a creation, for a type of the library `sdk`. After a failure, the object stays,
   * and the state has the inputs as its outputs.
   */
  public async completeCreation(id: number, work: () => Promise<unknown>): Promise<void> {
    await work().catch((error: unknown) => {
      if (!(error instanceof VendorError)) throw error;
      const message = `creating ${this.subject.name}: ${error.message}`;
      throw new InitFailedError(message, { id: `${id}`, outputs: {} });
    });
  }

  /** Like `send`, but succeeds for an object that no longer exists. */
  public async sendUnlessGone(
    verb: string,
    work: (api: Api) => unknown,
    retryPolicy?: RetryPolicy,
  ): Promise<void> {
    const isGone = (error: unknown): boolean =>
      error instanceof VendorError && this.access.isGone(error);
    await this.send(verb, work, retryPolicy).catch((error: unknown) => {
      if (!isGone(error)) throw error;
    });
  }
}

/** The requests of a provider for one resource type. */
export interface VendorResource<Api> extends Pick<
  ResourceModel,
  "checkInputs" | "importedId" | "rereadLists" | "secretOutputs"
> {
  /** @returns the id, and outputs that the vendor returns only once */
  readonly create: (
    requests: Requests<Api>,
    creation: CreateRequest,
  ) => Promise<{ readonly id: number | string; readonly once?: Properties }>;
  readonly update?: (requests: Requests<Api>, change: UpdateRequest) => Promise<void>;
  readonly destroy: (requests: Requests<Api>, existing: ExistingResource) => Promise<void>;
  /** Returns the object's properties, or undefined if it does not exist. */
  readonly read: (api: Api, id: string, recorded: Properties) => Properties | undefined;
}

/** The model of a type that is stored at a simulated vendor. */
export function vendorResource<Api extends { request<T>(operation: string, work: () => T): T }>(
  accessOf: (config: Properties) => VendorAccess<Api>,
  { create, update, destroy, read, ...rest }: VendorResource<Api>,
): ResourceModel {
  const requestsOf = (subject: ResourceContext, id?: string): Requests<Api> =>
    new Requests(accessOf(subject.config), subject, id);
  return {
    ...rest,
    create: async (creation) => {
      const requests = requestsOf(creation);
      const { id, once } = await create(requests, creation);
      const outputs = read(requests.api, `${id}`, creation.inputs);
      return { id: `${id}`, outputs: { ...outputs, ...once } };
    },
    read: (existing) =>
      requestsOf(existing, existing.id).send("read", (api) =>
        api.request("get_object", () => read(api, existing.id, existing.inputs)),
      ),
    update: async (change) => {
      const requests = requestsOf(change, change.id);
      await update?.(requests, change);
      return read(requests.api, change.id, change.news) ?? {};
    },
    delete: (existing) => destroy(requestsOf(existing, existing.id), existing),
  };
}
