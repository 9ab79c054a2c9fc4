import { setTimeout as sleep } from "node:timers/promises";
import { charts } from "../../../../catalog";
import { createdAt, isDeleted, labelOf, uidOf } from "../../../../cli/stack/cluster/objects";
import { objectsAt, textAt, valueAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { Lab } from "../../../../lab/lab";
import { adminKubeconfigOf } from "../../grounds/cluster/cluster";
import type { Stoppable } from "../../harness/confinedProcess";
import { startController } from "../../harness/controller";

const { release, namespace } = charts.sealedSecrets;

/** Runs the real controller for the newest simulated pod of its Deployment, with the chart's CRD, rights and flags. */
export class SealingController {
  /** The address of its HTTP server. */
  public readonly address: string;
  readonly #end = new AbortController();
  readonly #following: Promise<void>;
  #running: { readonly pod: string; readonly process: Stoppable } | undefined;
  #lastError = "";

  public constructor(
    private readonly lab: Lab,
    private readonly objects: readonly ApiObject[],
  ) {
    this.address = `${lab.networks.homePrefix}.250:8080`;
    this.#following = this.#follow();
  }

  /** The UID of the pod for which it runs; empty without one. */
  public get pod(): string {
    return this.#running?.pod ?? "";
  }

  /** The certificate that it offers for sealing, or why it offers none. */
  public certificate(): Promise<string> {
    return fetch(`http://${this.address}/v1/cert.pem`)
      .then(async (response) => (await response.text()).trim())
      .catch((error: unknown) => `${messageOf(error)}. ${this.#lastError}`);
  }

  public async stop(): Promise<void> {
    this.#end.abort();
    await this.#following;
    await this.#running?.process.stop();
  }

  async #follow(): Promise<void> {
    while (!this.#end.signal.aborted) {
      // A lost cluster has no API server.
      await this.#startForNewPod().catch((error: unknown) => (this.#lastError = messageOf(error)));
      await sleep(500);
    }
  }

  async #startForNewPod(): Promise<void> {
    const kubeconfig = adminKubeconfigOf(this.lab);
    const client = ApiClient.fromKubeconfig(kubeconfig);
    try {
      const [pod] = (await client.list("v1", "Pod", { namespace }))
        .filter((pod) => labelOf(pod, "app.kubernetes.io/name") === release && !isDeleted(pod))
        .toSorted((left, right) => createdAt(right).localeCompare(createdAt(left)))
        .map(uidOf);
      if (pod === this.pod) return;
      await this.#running?.process.stop();
      this.#running = undefined;
      if (pod !== undefined)
        this.#running = { pod, process: await this.#start(client, kubeconfig) };
    } finally {
      client.close();
    }
  }

  async #start(client: ApiClient, kubeconfig: string): Promise<Stoppable> {
    for (const object of this.objects.filter(
      ({ kind }) => !["Deployment", "Service"].includes(kind),
    ))
      await client.apply(object, { manager: "helm", takesOver: true });
    const pod = valueAt(
      this.objects.find(({ kind }) => kind === "Deployment"),
      "spec",
      "template",
      "spec",
    );
    const flags = valueAt(objectsAt(pod, "containers")[0], "args") as readonly string[];
    // The chart's addresses are those of all interfaces.
    const addresses = [
      "--listen-addr",
      this.address,
      "--listen-metrics-addr",
      this.address.replace(/8080$/, "8081"),
    ];
    return startController({ adminKubeconfig: () => kubeconfig }, this.lab.directory, {
      program: "sealed-secrets-controller",
      namespace,
      serviceAccount: textAt(pod, "serviceAccountName"),
      args: [...flags, ...addresses],
    });
  }
}
