import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { charts } from "../../../../catalog";
import type { externalDnsValues } from "../../../../components/galeraDns/chartValues";
import { apiKeySecret, apiUrl, dnsNamespace } from "../../../../components/galeraDns/names";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import { readRelease } from "../../../../lab/kubernetes/release";
import { ownConditions, writeStatus } from "../../../../lab/kubernetes/statusConditions";
import { isZonesPod } from "../../../../lab/nodes/realPods";
import type { Cluster } from "../../grounds/cluster/cluster";
import { attempt } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { type Stoppable, startConfined } from "../../harness/confinedProcess";
import { argumentsOf } from "../rfc2136/externalDns";
import type { LocalPowerDns } from "./powerDns";

/** powerdns-operator, ExternalDNS and the program's Job as processes. No module has their roles, so they are administrators. */
export class Writers {
  readonly #client: ApiClient;
  readonly #kubeconfig: string;
  readonly #running = new Map<string, Stoppable>();
  #revision = 0;
  #loop: Promise<void> | undefined;
  #isStopped = false;

  public constructor(
    cluster: Cluster,
    private readonly directory: string,
    private readonly server: LocalPowerDns,
  ) {
    this.#client = cluster.client();
    this.#kubeconfig = path.join(directory, "writers.kubeconfig");
    writeFileSync(this.#kubeconfig, cluster.adminKubeconfig(), { mode: 0o600 });
  }

  public async start(): Promise<void> {
    await this.restartOperator();
    this.#loop = (async () => {
      while (!this.#isStopped) {
        await sleep(500);
        const work = [this.#followRelease(), this.#acceptRoutes(), this.#runJob()];
        await Promise.all(work.map((one) => one.catch(console.error)));
      }
    })();
  }

  public restartOperator(): Promise<void> {
    const args = ["--metrics-bind-address=0", "--health-probe-bind-address=0"];
    const env = { PDNS_API_URL: this.server.url, [apiKeySecret.key]: this.server.api.key };
    return this.#restart("powerdns-operator", args, env);
  }

  public async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#loop;
    for (const one of this.#running.values()) await one.stop();
  }

  async #restart(program: string, args: readonly string[], env: Record<string, string>) {
    await this.#running.get(program)?.stop();
    const command = [programOf(program), `--kubeconfig=${this.#kubeconfig}`, ...args];
    const logFile = path.join(this.directory, "log", `${program}.log`);
    this.#running.set(program, startConfined(command, { mounts: {}, env, logFile }));
  }

  readonly #local = (text: string): string => text.replace(apiUrl, this.server.url);

  /** Each revision of the release restarts ExternalDNS with its values. */
  async #followRelease(): Promise<void> {
    const release = await readRelease(this.#client, {
      name: charts.externalDns.release,
      namespace: dnsNamespace,
    });
    if (release === undefined || release.revision === this.#revision) return;
    this.#revision = release.revision;
    const values = release.request.values as unknown as ReturnType<typeof externalDnsValues>;
    const args = [...argumentsOf(values).map(this.#local), "--metrics-address=127.0.0.1:0"];
    const env = Object.fromEntries(values.env.map(({ name }) => [name, this.server.api.key]));
    await this.#restart("external-dns", args, env);
  }

  /** As Cilium does. ExternalDNS ignores other routes. */
  async #acceptRoutes(): Promise<void> {
    const accepted = { type: "Accepted", isTrue: true, reason: "Accepted", message: "" };
    for (const route of await this.#client.list("gateway.networking.k8s.io/v1", "HTTPRoute")) {
      const [status = {}] = objectsAt(route, "status", "parents");
      const conditions = ownConditions({ ...route, status }, [accepted]);
      const controllerName = "io.cilium/gateway-controller";
      const parents = objectsAt(route, "spec", "parentRefs").map((parentRef) => ({
        parentRef,
        controllerName,
        conditions,
      }));
      await writeStatus(this.#client, route, { parents });
    }
  }

  /** As a kubelet does, with the Python of this machine. */
  async #runJob(): Promise<void> {
    const pods = (await this.#client.list("v1", "Pod", { namespace: dnsNamespace })).filter(
      isZonesPod,
    );
    for (const pod of pods) {
      if (textAt(pod, "metadata", "deletionTimestamp") !== "") {
        await this.#client.delete(referenceTo(pod), { isForced: true });
      } else if (
        textAt(pod, "status", "phase") === "Pending" &&
        textAt(pod, "spec", "nodeName") !== ""
      ) {
        const status = await this.#run(objectsAt(pod, "spec", "containers")[0] ?? {});
        await this.#client.patch(referenceTo(pod), { status }, "status");
      }
    }
  }

  async #run(container: JsonObject): Promise<JsonObject> {
    const words = valueAt(container, "command") as readonly string[];
    const [program = "", ...args] = words.map((word) => word.replaceAll("$$", "$"));
    const variables = objectsAt(container, "env").map(
      (one) =>
        [textAt(one, "name"), this.#local(textAt(one, "value")) || this.server.api.key] as const,
    );
    const env = { PATH: process.env["PATH"], ...Object.fromEntries(variables) };
    const { code, stderr } = await attempt(program, args, undefined, { env });
    const hasMessage = container["terminationMessagePolicy"] === "FallbackToLogsOnError";
    const state = { terminated: { exitCode: code, message: hasMessage ? stderr : "" } };
    const [name, image] = [textAt(container, "name"), textAt(container, "image")];
    const containerStatuses = [{ name, image, imageID: "", ready: false, restartCount: 0, state }];
    return { phase: code === 0 ? "Succeeded" : "Failed", containerStatuses };
  }
}
