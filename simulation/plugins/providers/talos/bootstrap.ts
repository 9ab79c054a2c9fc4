import { isDeepStrictEqual } from "node:util";
import type { Store } from "../../../store";
import { type Created, type ResourceModel, InitFailedError, VendorError } from "../../model";
import { type RetryOptions, retry, type TalosApi, targetOf } from "./request";

/** @throws VendorError with the reason if the API does not respond */
export type AwaitApi = (directory: string, address: string, options: RetryOptions) => Promise<void>;

/** The id of every bootstrap. */
const id = "machine_bootstrap";

/** The bootstrap of etcd. Updates and deletions do not affect the machine, as with the official provider. */
export function bootstrap(
  store: Store,
  { retrySeconds, ...api }: TalosApi,
  awaitApi: AwaitApi = () => Promise.resolve(),
): ResourceModel {
  /** If the API does not respond, the bootstrap stays in the state, because it cannot be repeated. */
  const awaitStart = async (
    node: string,
    endpoint: string,
    options: RetryOptions,
  ): Promise<Created> => {
    const created = { id, outputs: { endpoint } };
    try {
      await awaitApi(store.directory, node, options);
      return created;
    } catch (error) {
      throw error instanceof VendorError ? new InitFailedError(error.message, created) : error;
    }
  };

  return {
    isStateOnly: true,
    create: async ({ type, inputs, inventory, ...options }) => {
      const target = targetOf(inputs);
      await retry("Error bootstrapping node", { ...options, retrySeconds }, () =>
        api.bootstrap(target),
      );
      const { node, endpoint } = target;
      inventory.put({ type, id, inputs: { node }, outputs: { endpoint } });
      return awaitStart(node, endpoint, options);
    },
    update: async ({ inputs, news, ...options }) => {
      // The engine repeats the update if the API did not respond the last time.
      if (!isDeepStrictEqual(inputs, news)) return {};
      const { node, endpoint } = targetOf(news);
      return (await awaitStart(node, endpoint, options)).outputs ?? {};
    },
    // An import has no credentials, so its check fails.
    read: () => ({}),
    checkInputs: (inputs) => {
      if ("clientConfiguration" in inputs !== "clientConfigurationWo" in inputs) return [];
      throw new VendorError(
        "Exactly one of client_configuration or client_configuration_wo must be set",
      );
    },
  };
}
