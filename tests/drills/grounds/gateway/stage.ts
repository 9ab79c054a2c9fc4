import type { OutgoingHttpHeaders } from "node:http";
import { type ClientHttp2Session, connect } from "node:http2";
import tls from "node:tls";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";
import { binarySuffixes, parseQuantity } from "../../../../base/quantity";
import { Authority } from "../../../../simulation/certificates";
import type { Sections } from "../../../support/featureExamples";
import { idOf } from "../../../support/workloads";
import { newSecrets } from "../controlPlane/newSecrets";
import type { DaemonStage } from "../daemons/run";
import type { ProgramOptions } from "../program";
import type { Cgroup } from "../realNode/cgroups";
import { type Answer, send } from "./client";
import { Envoy, envoyOrigin } from "./envoy";
import { envoyFiles } from "./envoyFiles";
import { type Backends, Pods } from "./pods";
import { baseSections, type GatewayStack, renderGatewayStack } from "./stack";
import { Translator } from "./translator";

export interface Loaded {
  /** Why Cilium or Envoy has rejected the configuration; empty if all of it is loaded. */
  readonly rejections: readonly string[];
  /** The HTTPRoutes, with the status that Cilium gives them. */
  readonly routes: readonly JsonObject[];
}

export interface Visit {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Buffer;
  /** The visitor's address: one of 127.0.0.0/8, or one that the drill has added to `lo`. */
  readonly from?: string;
}

const named = (
  objects: readonly JsonObject[],
  kind: string,
  name: string,
): JsonObject | undefined =>
  objects.find((one) => one["kind"] === kind && textAt(one, "metadata", "name") === name);

/** The memory limit of Envoy's container. */
export function envoyLimitMiB(objects: readonly JsonObject[]): number {
  const pod = objectAt(named(objects, "DaemonSet", "cilium-envoy"), "spec", "template", "spec");
  const limit = textAt(objectsAt(pod, "containers")[0], "resources", "limits", "memory");
  return Number(parseQuantity(limit)) / binarySuffixes.Mi;
}

/** Cilium's translation and a real Envoy, which listens on the ports 80 and 443 of the drill's network namespace. */
export class GatewayStage implements DaemonStage {
  readonly signal = new AbortController().signal;
  readonly #translator = new Translator();
  readonly #pods = new Pods();
  #base?: Promise<GatewayStack>;

  private constructor(
    /** Signs the certificates of the Gateway. */
    public readonly authority: Authority,
    public readonly envoy: Envoy,
  ) {}

  public static async open(cgroups: readonly Cgroup[]): Promise<GatewayStage> {
    console.log(await envoyOrigin());
    const memory = cgroups.find(({ controllers }) => controllers === "memory");
    return new GatewayStage(new Authority((await newSecrets()).k8s), new Envoy(memory?.directory));
  }

  /** Runs the program and Cilium's chart. Each given section replaces that of `baseSections`. */
  public render(sections?: Sections, options?: ProgramOptions): Promise<GatewayStack> {
    if (sections === undefined) return (this.#base ??= this.render({}));
    return renderGatewayStack({ ...baseSections, ...sections }, this.authority, options);
  }

  /**
   * Translates objects, and starts a new Envoy with the result, under its memory limit.
   *
   * @param given those of `render`, with any changes. An object replaces an earlier one of its kind and name.
   */
  public async load(given: readonly JsonObject[], backends: Backends = {}): Promise<Loaded> {
    const objects = [
      ...new Map(given.map((one) => [`${textAt(one, "kind")} ${idOf(one)}`, one])).values(),
    ];
    const dataOf = (name: string): JsonObject =>
      objectAt(named(objects, "ConfigMap", name), "data");
    const config = dataOf("cilium-config");
    const {
      resources = [],
      routes = [],
      refusal,
    } = await this.#translator.translate(config, objects);
    const files = envoyFiles({
      bootstrap: JSON.parse(
        textAt(dataOf("cilium-envoy-config"), "bootstrap-config.json"),
      ) as JsonObject,
      config,
      resources,
      secrets: objects.filter(({ type }) => type === "kubernetes.io/tls"),
      endpointsOf: await this.#pods.endpoints(backends),
    });
    await this.envoy.restart(files, envoyLimitMiB(objects) * 2 ** 20);
    return {
      routes,
      rejections: refusal === undefined ? await this.envoy.rejections() : [refusal],
    };
  }

  /** Sends a request of HTTP/1.1 for a URL to its port on 127.0.0.1. */
  public request(url: string, { method, headers, body, from }: Visit = {}): Promise<Answer> {
    const { protocol, hostname, port, pathname, search } = new URL(url);
    const target = { ...this.#target(hostname), protocol, port, path: pathname + search };
    return send(
      { ...target, method, localAddress: from, headers: { host: hostname, ...headers } },
      body,
    );
  }

  /** A connection of HTTP/2 to port 443. The caller closes it. */
  public http2(hostname: string): ClientHttp2Session {
    const options = { ...this.#target(hostname), port: 443, ALPNProtocols: ["h2"] };
    return connect(`https://${hostname}`, { createConnection: () => tls.connect(options) });
  }

  #target(servername: string): Record<"host" | "servername" | "ca", string> {
    return { host: "127.0.0.1", servername, ca: this.authority.certificatePem };
  }
}
