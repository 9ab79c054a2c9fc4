import { spawn } from "node:child_process";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseAllDocuments } from "yaml";
import { charts } from "../../../../catalog";
import { inferenceNamespace, keySecrets } from "../../../../components/gpuInference/names";
import { Connection } from "../../../../components/shared/kubernetes/connection";
import { tlsSecret } from "../../../../components/vault/certificates";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { modelKeySecret } from "../../../../config/model/cluster/modelKey";
import { everything } from "../../../support/programGraph";
import { settingsInput } from "../../../support/settings";
import { at, flavor, runStep } from "../../grounds/daemons/vault/configuration";
import { VaultStage } from "../../grounds/daemons/vault/stage";
import { type Program, renderProgram } from "../../grounds/program";
import { tokenOf } from "../../harness/controller";
import { givenProgram } from "../../harness/givenProgram";
import type { Variables } from "../../harness/runbooks/runCommands";
import { host, ports } from "../proxy/client";
import { nginx } from "../proxy/proxies";
import { bearer, ProxyStage } from "../proxy/stage";

const { release, namespace, version } = charts.externalSecrets;
export const givenOperator = () => givenProgram("EXTERNAL_SECRETS", "external-secrets", version);

export const app = "chat";
export const metricsUrl = "http://127.0.0.1:8090/metrics";
export const refreshSeconds = 10;
/** The proxy gets a Secret later than the application, as from a kubelet. */
export const kubeletSeconds = 3;

const sections = settingsInput({
  inference: everything.inference,
  vault: { refresh: { apiKeySeconds: refreshSeconds } },
  apps: [
    {
      name: app,
      image: "example.org/chat:1",
      site: "home",
      secrets: { KEY: { inference: "client" } },
    },
  ],
});

/** The objects of the program with the real operator, three OpenBao servers and nginx. The drill is the kubelet. */
export class KeyStage {
  public readonly signal = new AbortController().signal;
  readonly #proxy = new ProxyStage();
  public readonly api: Connection;

  private constructor(
    public readonly vault: VaultStage,
    public readonly program: Program,
  ) {
    this.api = Connection.fromKubeconfig(readFileSync(vault.kubeconfig, "utf8"));
  }

  public static async open(): Promise<KeyStage> {
    const stage = new KeyStage(await VaultStage.open(), await renderProgram(sections));
    await stage.#startOperator();
    await stage.#proxy.modelServer.start();
    await stage.#proxy.start(nginx, {});
    void stage.#mountKeys();
    return stage;
  }

  /** Runs commands with the administrator's kubeconfig. */
  public run(commands: string, variables: Variables = {}): Promise<string> {
    const PROXY = `http://${host}:${ports.proxy}`;
    return runStep(commands, { KUBECONFIG: this.vault.kubeconfig, PROXY, ...variables });
  }

  /** The same after a login to Vault. */
  public async runAsAdmin(commands: string, variables: Variables = {}): Promise<string> {
    return this.run(commands, { VAULT_TOKEN: await this.vault.adminToken(), ...variables });
  }

  public async apply(items: readonly Json[]): Promise<void> {
    writeFileSync(at("objects.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await this.run(`kubectl apply --server-side --force-conflicts -f ${at("objects.json")}`);
  }

  /** The namespaces, and the objects of External Secrets. */
  public get objects(): readonly JsonObject[] {
    return this.program
      .objectsOf("vault", "inference", "apps")
      .filter((one) => one["kind"] === "Namespace" || textAt(one, "apiVersion").includes(release));
  }

  public async secret(of: string, name: string): Promise<Readonly<Record<string, string>>> {
    const path = `/api/v1/namespaces/${of}/secrets/${name}`;
    const data = objectAt(await this.api.ask({ method: "GET", path }), "data");
    return Object.fromEntries(Object.keys(data).map((key) => [key, atob(textAt(data, key))]));
  }

  public async keyOfApp(): Promise<string> {
    return (await this.secret(app, modelKeySecret.name))[modelKeySecret.key] ?? "";
  }

  /** The status of the proxy's answer. Node refuses a key with a line break. */
  public async statusFor(key: string): Promise<number> {
    return Number.parseInt(await this.#proxy.send({ path: "/v1/models", headers: bearer(key) }));
  }

  async #mountKeys(): Promise<void> {
    for (;;) {
      const files = await this.secret(inferenceNamespace, keySecrets.client).catch(() => ({}));
      await sleep(kubeletSeconds * 1_000);
      this.#proxy.setClients(files);
    }
  }

  /** With the definitions, the rights and the arguments that its chart renders for the program's values. */
  async #startOperator(): Promise<void> {
    const { program, chart } = givenOperator();
    const [installed] = this.program.releasesOf(release);
    writeFileSync(at("values.json"), JSON.stringify(objectAt(installed, "values")));
    await this.run(
      `helm template ${release} "$CHART" -n ${namespace} --include-crds -f ${at("values.json")} >${at("chart.yaml")}
      kubectl apply --server-side -f ${at("chart.yaml")}
      kubectl wait customresourcedefinitions --all --for=condition=Established
      kubectl -n vault create secret generic ${tlsSecret(flavor)} --from-file=${at("tls", "ca.crt")}`,
      { CHART: chart },
    );
    const deployment = parseAllDocuments(readFileSync(at("chart.yaml"), "utf8"))
      .map((one) => one.toJSON() as Json)
      .find((one) => textAt(one, "kind") === "Deployment");
    const pod = objectAt(deployment, "spec", "template", "spec");
    const args = objectsAt(pod, "containers")[0]?.["args"] as readonly string[];
    const admin = readFileSync(this.vault.kubeconfig, "utf8");
    const serviceAccount = textAt(pod, "serviceAccountName");
    const token = await tokenOf(admin, { namespace, serviceAccount });
    await this.run(
      `cp "$KUBECONFIG" ${at("operator")} && export KUBECONFIG=${at("operator")}
      kubectl config set-credentials operator --token="$TOKEN"
      kubectl config set-context --current --user=operator`,
      { TOKEN: token },
    );
    const mounted = "/var/run/secrets/kubernetes.io/serviceaccount";
    mkdirSync(mounted, { recursive: true });
    writeFileSync(`${mounted}/namespace`, namespace);
    const command = [...args, `--metrics-addr=${new URL(metricsUrl).host}`];
    const log = openSync(at("external-secrets.log"), "a");
    spawn(program, command, { env: { KUBECONFIG: at("operator") }, stdio: ["ignore", log, log] });
  }
}
