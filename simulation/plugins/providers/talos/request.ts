import { setTimeout as sleep } from "node:timers/promises";
import type { Target } from "../../../talos/connection";
import type { ApplyMode } from "../../../talos/machineApi";
import { text } from "../../inputs";
import { VendorError } from "../../model";
import { type Properties, isProperties } from "../../values";

/** The requests of the provider to a machine. Each throws a VendorError with the gRPC status. */
export interface TalosApi extends Pick<RetryOptions, "retrySeconds"> {
  readonly applyConfiguration: (target: Target, text: string, mode: ApplyMode) => Promise<unknown>;
  readonly bootstrap: (target: Target) => unknown;
  readonly kubeconfig: (target: Target) => Promise<string>;
}

/** The machine that the inputs of a resource name. */
export function targetOf(inputs: Properties): Target {
  const client = inputs["clientConfiguration"];
  const read = (name: string): string => text(isProperties(client) ? client[name] : null) ?? "";
  const node = text(inputs["node"]) ?? "";
  return {
    node,
    endpoint: text(inputs["endpoint"]) ?? node,
    client: {
      caCertificate: read("caCertificate"),
      clientCertificate: read("clientCertificate"),
      clientKey: read("clientKey"),
    },
  };
}

const pauseMilliseconds = 100;
/** The official provider retries for ten minutes. A drill of that wait sets this variable. */
export const retrySecondsVariable = "HYBRID_LAB_TALOS_RETRY_SECONDS";
const defaultTimeoutSeconds = Number(process.env[retrySecondsVariable] ?? 2);

export interface RetryOptions {
  /** The resource's timeout; default: that of the provider. */
  readonly timeoutSeconds?: number;
  /** Aborted when the run is cancelled. */
  readonly signal: AbortSignal;
  /** Replaces the short time after which a simulated machine is given up. */
  readonly retrySeconds?: number | undefined;
}

/**
 * Retries a request until it succeeds, is invalid, or the time is over.
 *
 * @param summary first part of the error message
 */
export async function retry<T>(
  summary: string,
  { retrySeconds = defaultTimeoutSeconds, timeoutSeconds = retrySeconds, signal }: RetryOptions,
  request: () => Promise<T> | T,
): Promise<T> {
  const deadline = performance.now() + Math.min(timeoutSeconds, retrySeconds) * 1_000;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof VendorError)) throw error;
      const isOver = performance.now() > deadline || signal.aborted;
      if (error.code === "InvalidArgument" || isOver) {
        throw new VendorError(`${summary}: ${error.message}`, error.code);
      }
    }
    await sleep(pauseMilliseconds, undefined, { signal }).catch(() => undefined);
  }
}
