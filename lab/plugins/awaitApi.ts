import { setTimeout as sleep } from "node:timers/promises";
import { admissionPluginsOf } from "../../simulation/desired";
import { VendorError } from "../../simulation/plugins/model";
import type { RetryOptions } from "../../simulation/plugins/providers/talos/request";
import type { Store } from "../../simulation/store";
import { recordsOf } from "../../simulation/talos/records";
import { admissionDigestOf } from "../controlPlane/controlPlane";
import { Changes } from "../supervisor/changes";
import { readStatus, statusFile } from "../supervisor/status";

const defaultTimeoutSeconds = 600;
/** A killed supervisor does not change its status file. */
const resyncMilliseconds = 2_000;

/**
 * Waits until the API server answers at the address of a control plane. Without a supervisor, or without a
 * majority in etcd, it does not wait.
 *
 * @throws VendorError with the problems of the lab
 */
export async function awaitApi(
  directory: string,
  address: string,
  { timeoutSeconds = defaultTimeoutSeconds, signal }: RetryOptions,
): Promise<void> {
  const deadline = performance.now() + timeoutSeconds * 1_000;
  const changes = new Changes();
  const endWatch = changes.watchFile(statusFile(directory));
  try {
    for (;;) {
      const status = readStatus(directory);
      if (status === undefined || status.phase === "noQuorum") return;
      const { phase, problems } = status;
      const forwarder = status.forwarders.find((candidate) => candidate.address === address);
      if (phase === "ready" && forwarder?.isOpen === true) return;
      const fail = (...reasons: readonly string[]): VendorError =>
        new VendorError(
          `the lab's Kubernetes API does not answer on ${address}: ${reasons.join("; ")}`,
        );
      if (forwarder?.problem !== undefined) throw fail(forwarder.problem);
      const state = [`phase '${phase}'`, ...problems];
      if (signal.aborted) throw fail("the run was cancelled", ...state);
      if (phase === "failed" || performance.now() > deadline) throw fail(...state);
      await changes.next(resyncMilliseconds, signal);
    }
  } finally {
    endWatch();
  }
}

/**
 * Waits until no API server runs with an outdated admission configuration. The gate then waits for the new one, which
 * the short `settleSeconds` of a lab would miss.
 */
export async function awaitAdmission(world: Store, { signal }: RetryOptions): Promise<void> {
  for (;;) {
    const running = readStatus(world.directory)?.admissionDigest;
    const wanted = admissionDigestOf(admissionPluginsOf(recordsOf(world)));
    if (running === undefined || running === wanted || signal.aborted) return;
    await sleep(100);
  }
}
