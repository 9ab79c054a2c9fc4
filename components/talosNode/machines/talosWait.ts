import { setTimeout as sleep } from "node:timers/promises";
import type { Vendor } from "../../../config/model/nodes/topology";
import { mayConnectTo } from "../../../config/run/simulatedRun";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import { hasEtcdData, listResources } from "../gate/machineState";
import { callTalos } from "../gate/talosApi";
import { report } from "../../shared/run/hooks";
import { waitCauseOf, waitPage } from "./waitCauses";

/** A request of the Talos provider. */
export interface TalosRequest {
  readonly nodeName: string;
  readonly vendor: Vendor;
  readonly step: "configuration" | "bootstrap" | "kubeconfig";
  readonly address: string;
  readonly credentials: ClientCredentials;
}

interface Answer {
  readonly text: string;
  /** Talos works, and reports no cause for the wait. Otherwise the text is an error. */
  readonly isHealthy?: true;
}

const pauseSeconds = 8;

/** An error of OpenSSL. Its first group is the reason. */
const openSslError = /.*SSL routines:[^:]*:([^:]*).*/s;

/** The error with which Talos would refuse a bootstrap. */
async function bootstrapError({ address, credentials }: TalosRequest): Promise<string | undefined> {
  const list = (type: string) => listResources(address, credentials, "runtime", `${type}.v1alpha1`);
  const [time] = await list("TimeStatuses");
  if (time?.["synced"] !== true) return "time is not in sync yet";
  const runtime = (await list("Services")).find(({ id }) => id === "cri");
  if (runtime?.["healthy"] !== true) return "bootstrap is not available yet";
  return (await hasEtcdData(address, credentials)) ? "etcd data directory is not empty" : undefined;
}

/** What answers at the node's address. It only reads. */
async function answerOf(request: TalosRequest): Promise<Answer> {
  const version = (credentials?: ClientCredentials) =>
    callTalos(request.address, credentials, "/machine.MachineService/Version", new Uint8Array());
  const own = await version(request.credentials);
  if ("messages" in own) {
    const error =
      request.step === "bootstrap"
        ? await bootstrapError(request).catch(() => undefined)
        : undefined;
    if (error !== undefined) return { text: error };
    return { text: "Talos answers as a node of this cluster", isHealthy: true };
  }
  if (own.isClusterNode || waitCauseOf(own.detail)) return { text: own.detail };
  const anonymous = await version();
  if ("messages" in anonymous)
    return { text: "Talos answers in maintenance mode", isHealthy: true };
  const needsCertificate = anonymous.detail.includes("certificate required");
  return { text: needsCertificate ? "certificate required" : own.detail };
}

/**
 * Reports each cause of the provider's wait once, when two probes in a row have found it. It waits for nothing itself,
 * and does not keep the process running. Rejects when the signal is aborted.
 */
export async function reportWait(request: TalosRequest, signal: AbortSignal): Promise<void> {
  const { nodeName, address, vendor } = request;
  if (!mayConnectTo(`https://${address}`)) return;
  const reported = new Set<string>();
  let previous = "";
  for (;;) {
    await sleep(pauseSeconds * 1_000, undefined, { signal, ref: false });
    const { text, isHealthy } = await answerOf(request);
    const answer = text.replace(openSslError, "TLS: $1");
    signal.throwIfAborted();
    const cause = waitCauseOf(answer);
    const key = cause?.text ?? (isHealthy ? answer : "other");
    if (key === previous && !reported.has(key)) {
      reported.add(key);
      const seen = cause ? `${cause.text} (${answer})` : answer;
      const lead = cause?.isPartOfBoot
        ? "This is normal while a node boots. If it lasts three minutes,"
        : "Fix:";
      // The provider uses a proxy, and our client does not.
      const advice = cause
        ? `${lead} ${cause.fix(address, vendor)}`
        : "If the wait lasts, check the node's address and its console. With https_proxy, add the address to no_proxy";
      report(`${nodeName}: waiting for Talos at ${address}: ${seen}. ${advice}. See ${waitPage}`);
    }
    previous = key;
  }
}
