import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../../../catalog/images";
import { isDeleted, nameOf } from "../../../../cli/stack/cluster/objects";
import { type Json, mergeJson, objectAt, objectsAt, textAt, valueAt } from "../../../../base/json";
import { chartDirectory } from "../../grounds/cluster/gatekeeperChart";
import { adminKubeconfigOf } from "../../grounds/cluster/cluster";
import { programOf } from "../../grounds/daemons/prerequisites";
import { renderChart } from "../../harness/charts";
import type { Stoppable } from "../../harness/confinedProcess";
import { startController } from "../../harness/controller";
import type { DrillContext } from "../../harness/drill";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../../../../lab/kubernetes/apiObject";
import { gatekeeper } from "../../../../platform/features/admission/chart";

const { namespace } = gatekeeper;
const webhookPort = 8443;
const firstHealthPort = 9090;

/** Leads the API server to a process at an address. */
function leadingTo(address: string, object: ApiObject): ApiObject {
  if (object.kind === "Service")
    return { ...object, spec: { type: "ExternalName", externalName: address } };
  if (object.kind !== "ValidatingWebhookConfiguration") return object;
  const webhooks = objectsAt(object, "webhooks").map((webhook) =>
    mergeJson(webhook, { clientConfig: { service: { port: webhookPort } } }),
  );
  return { ...object, webhooks };
}

/** The lab's model of the chart has these. */
const modelledKinds = ["Deployment", "PodDisruptionBudget"];

/** The real webhook and audit as processes beside their simulated pods, with the chart's CRDs, rights and flags. */
export class RealGatekeeper {
  /** Of the chart. */
  public objects: readonly ApiObject[] = [];
  readonly #address: string;
  readonly #directory: string;
  #processes: Stoppable[] = [];

  public constructor(private readonly context: DrillContext) {
    const { networks, directory } = context.stage.lab;
    this.#address = `${networks.homePrefix}.250`;
    this.#directory = directory;
  }

  /** As `helm upgrade --install`. @param values of the program's release */
  public async install(values: Json): Promise<void> {
    await this.stop();
    const flags = ["--kube-version", defaultVersions.kubernetes, "--include-crds"];
    this.objects = await renderChart(gatekeeper, chartDirectory, values, ...flags);
    await this.#withClient(async (client) => {
      for (const object of this.objects.filter(({ kind }) => !modelledKinds.includes(kind)))
        await client.apply(leadingTo(this.#address, object), { manager: "helm", takesOver: true });
    });
    await this.start();
  }

  /** As `helm uninstall`, which leaves the CRDs. */
  public async uninstall(): Promise<void> {
    await this.stop();
    const kept = [...modelledKinds, "CustomResourceDefinition"];
    await this.#withClient(async (client) => {
      for (const object of this.objects.filter(({ kind }) => !kept.includes(kind)))
        await client.delete(referenceTo(object));
    });
  }

  public async start(): Promise<void> {
    rmSync(this.#certificates(), { recursive: true, force: true });
    mkdirSync(this.#certificates(), { recursive: true });
    const deployments = this.objects.filter(({ kind }) => kind === "Deployment");
    for (const [index, deployment] of deployments.entries())
      this.#processes.push(await this.#startPod(deployment, firstHealthPort + index));
    const probe = async (index: number): Promise<number> =>
      (await fetch(`http://${this.#address}:${firstHealthPort + index}/readyz`)).status;
    await this.context.eventually(
      "the audit and the webhook are ready",
      [200, 200],
      async () => {
        await this.#mountCertificates();
        return Promise.all(deployments.map((_, index) => probe(index)));
      },
      120,
    );
  }

  public async stop(): Promise<void> {
    await Promise.all(this.#processes.splice(0).map((process) => process.stop()));
  }

  /** The lines of both logs in which the API server has denied Gatekeeper a request. */
  public missingRights(): readonly string[] {
    return ["gatekeeper-audit", "gatekeeper-controller-manager"]
      .flatMap((name) => readFileSync(this.#path("log", `${name}.log`), "utf8").split("\n"))
      .filter((line) => line.includes("is forbidden: User"));
  }

  #path(...parts: readonly string[]): string {
    return path.join(this.#directory, ...parts);
  }

  #certificates(): string {
    return this.#path("gatekeeper-certificates");
  }

  #kubeconfig(): string {
    return adminKubeconfigOf(this.context.stage.lab);
  }

  #withClient<T>(work: (client: ApiClient) => Promise<T>): Promise<T> {
    const client = ApiClient.fromKubeconfig(this.#kubeconfig());
    return work(client).finally(() => {
      client.close();
    });
  }

  /** Gatekeeper writes its certificate into a Secret, and waits for the files, of which `tls.crt` must be the last. */
  async #mountCertificates(): Promise<void> {
    const name = "gatekeeper-webhook-server-cert";
    const secret = await this.#withClient((client) =>
      client.get({ apiVersion: "v1", kind: "Secret", namespace, name }),
    );
    for (const file of ["ca.crt", "tls.key", "tls.crt"]) {
      const [content, target] = [
        textAt(secret, "data", file),
        path.join(this.#certificates(), file),
      ];
      if (content === "") return;
      if (!existsSync(target)) writeFileSync(target, atob(content));
    }
  }

  async #startPod(deployment: ApiObject, healthPort: number): Promise<Stoppable> {
    const template = objectAt(deployment, "spec", "template");
    const operation = textAt(template, "metadata", "labels", "gatekeeper.sh/operation");
    const labelSelector = `gatekeeper.sh/operation=${operation}`;
    const pods = await this.#withClient((client) =>
      client.list("v1", "Pod", { namespace, labelSelector }),
    );
    const [container] = objectsAt(template, "spec", "containers");
    const auditCache = this.#path("gatekeeper-cache");
    mkdirSync(auditCache, { recursive: true });
    // The chart has fixed ports on all interfaces, and the paths of volumes.
    const places = [
      `--host=${this.#address}`,
      `--health-addr=${this.#address}:${healthPort}`,
      "--prometheus-port=0",
      `--cert-dir=${this.#certificates()}`,
      `--api-cache-dir=${auditCache}`,
    ];
    return startController({ adminKubeconfig: () => this.#kubeconfig() }, this.#directory, {
      program: nameOf(deployment),
      file: programOf("gatekeeper"),
      namespace,
      serviceAccount: textAt(template, "spec", "serviceAccountName"),
      args: [...(valueAt(container, "args") as readonly string[]), ...places],
      env: {
        POD_NAMESPACE: namespace,
        POD_NAME: nameOf(pods.find((pod) => !isDeleted(pod)) ?? {}),
      },
    });
  }
}
