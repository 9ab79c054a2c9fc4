import type { ClusterReader } from "../../cli/health/pods/podReport";
import { servicesOf } from "../../cli/health/status/needs";
import { readers } from "../../cli/health/status/operatorKinds";
import { platformParts } from "../../cli/health/status/platformParts";
import { type ListName, listPaths } from "../../cli/health/status/snapshot";
import { ApiError } from "../../components/shared/kubernetes/connection";
import { ownValue } from "../../base/values";
import { appsIn } from "../../platform/apps/model/resolved";
import { type Json, type JsonObject, mergeJson, textAt } from "../../base/json";
import { gpuLabelKey } from "../../config/model/nodes/labels";
import type { Settings } from "../../config/sections/settings";
import { siteLabelKey } from "../../config/names/siteLabel";
import { FakeCluster, type FakeClusterOptions } from "./fakeCluster";

export const ago = (seconds: number): string =>
  new Date(Date.now() - seconds * 1_000).toISOString();

export const conditions = (type: string, status: string, more: JsonObject = {}): JsonObject => ({
  status: { conditions: [{ type, status, lastTransitionTime: ago(3_600), ...more }] },
});

const listOf: Readonly<Record<string, ListName>> = {
  Deployment: "deployments",
  StatefulSet: "statefulSets",
  DaemonSet: "daemonSets",
  Cluster: "databases",
};

/** The lists of a cluster that runs a stack file. Each application is a Deployment, whose pod has its name. */
export class StatusCluster implements ClusterReader {
  /** The path of each request. */
  public readonly requests: string[] = [];
  /** By the name of a pod. */
  public readonly logs = new Map<string, string>();
  /** What the kubelet of a node reports. */
  public readonly summaries = new Map<string, JsonObject>();
  /** Lists and logs that fail with this status. */
  public readonly refused = new Map<string, number>();
  /** The API versions of the operators. */
  public served: readonly string[] = Object.keys(readers);
  /** Values of a Secret in every namespace. */
  public secrets: Readonly<Record<string, string>> = {};
  readonly #objects = new Map<string, Map<string, JsonObject>>();

  public constructor(settings: Settings) {
    for (const node of settings.nodes) {
      const { name, site } = node;
      const gpus = "gpu" in node && node.gpu ? { [gpuLabelKey]: "1" } : {};
      const addresses = [{ type: "InternalIP", address: "192.0.2.1" }];
      const nodeInfo = { osImage: "Talos (v1.13.9)", kubeletVersion: "v1.36.8" };
      this.set("nodes", name, conditions("Ready", "True"), {
        metadata: { labels: { [siteLabelKey]: site, "kubernetes.io/hostname": name } },
        status: { addresses, nodeInfo, capacity: gpus, allocatable: gpus },
      });
    }
    const nodeAt = (site: string): string =>
      (settings.nodes.findLast((node) => node.site === site) ?? settings.nodes[0])?.name ?? "";
    for (const { expected, hostnames } of platformParts(settings)) {
      for (const { kind, namespace, name } of expected)
        this.run(`${namespace}/${name}`, `ghcr.io/x/${name}:v1`, nodeAt("vps"), kind);
      for (const { hostname, namespace = "" } of hostnames)
        this.set("routes", `${namespace}/${hostname}`, { spec: { hostnames: [hostname] } });
    }
    for (const app of appsIn(settings)) {
      const { name, image, site, hostnames } = app;
      this.run(`${name}/${name}`, image, nodeAt(site));
      this.set("routes", `${name}/${name}`, { spec: { hostnames } });
      for (const service of servicesOf(app)) this.set("services", `${name}/${service}`);
    }
  }

  /** Adds a workload with one ready pod of the same name. */
  public run(key: string, image: string, nodeName: string, kind = "Deployment"): void {
    const [namespace = "", name = ""] = key.split("/");
    const labels = { [kind === "Cluster" ? "cnpg.io/cluster" : "app.kubernetes.io/name"]: name };
    const containers = [{ name, image, resources: { limits: { memory: "256Mi" } } }];
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: 1, instances: 1, selector: { matchLabels: labels }, template };
    const state = { running: { startedAt: ago(3_600) } };
    this.set("namespaces", namespace);
    this.set(listOf[kind] ?? "deployments", key, { spec });
    this.set("pods", key, template, conditions("Ready", "True"), {
      spec: { nodeName },
      status: { phase: "Running", containerStatuses: [{ name, ready: true, state }] },
    });
  }

  /** Creates an object, or merges into it. @param key `<namespace>/<name>`, or a name */
  public set(list: ListName | `/api${string}`, key: string, ...changes: readonly Json[]): void {
    const path = ownValue(listPaths, list) ?? list;
    const [name = "", namespace] = key.split("/").reverse();
    const objects = this.#objects.get(path) ?? new Map<string, JsonObject>();
    const metadata = {
      name,
      uid: key,
      creationTimestamp: ago(3_600),
      ...(namespace && { namespace }),
    };
    objects.set(key, changes.reduce(mergeJson, objects.get(key) ?? { metadata }) as JsonObject);
    this.#objects.set(path, objects);
  }

  public delete(key: string, ...lists: readonly ListName[]): void {
    for (const list of lists) this.#objects.get(listPaths[list])?.delete(key);
  }

  /** Makes a pod unready, with this status of its container. */
  public fail(key: string, status: JsonObject): void {
    const containerStatuses = [{ name: key.replace(/.*\//, ""), ready: false, ...status }];
    this.set("pods", key, conditions("Ready", "False"), { status: { containerStatuses } });
  }

  public warn(key: string, reason: string, message: string): void {
    const event = { involvedObject: { uid: key }, reason, message, lastTimestamp: ago(5) };
    this.set("warnings", `${key}.${reason}`, event);
  }

  public ask({ path }: { readonly path: string }): Promise<Json> {
    this.requests.push(path);
    const status = this.refused.get(path);
    if (status !== undefined) return Promise.reject(new ApiError(status, "", "it is forbidden"));
    if (path === "/apis") {
      const versions = this.served.map((groupVersion) => ({ groupVersion }));
      return Promise.resolve({ groups: [{ versions }] });
    }
    if (path.endsWith("/stats/summary"))
      return Promise.resolve(this.summaries.get(path.split("/")[4] ?? "") ?? null);
    if (!path.endsWith("/secrets") || this.#objects.has(path))
      return Promise.resolve({ items: [...(this.#objects.get(path)?.values() ?? [])] });
    const data = Object.entries(this.secrets).map(([key, value]) => [key, btoa(value)] as const);
    const all = [...(this.#objects.get(listPaths.namespaces)?.keys() ?? [])];
    const items = (path.includes("/namespaces/") ? [path.split("/")[4] ?? ""] : all).map(
      (namespace) => ({ metadata: { namespace }, data: Object.fromEntries(data) }),
    );
    return Promise.resolve({ items });
  }

  public askText({ path }: { readonly path: string }): Promise<string> {
    this.requests.push(path);
    const status = this.refused.get(path);
    if (status !== undefined) return Promise.reject(new ApiError(status, "", "it is forbidden"));
    return Promise.resolve(this.logs.get(textAt(path.split("/").at(-2))) ?? "");
  }

  /** Serves the lists through an API server with the mark of the stack `main`. */
  public async serve(options?: FakeClusterOptions): Promise<FakeCluster> {
    const fake = await FakeCluster.start(options);
    fake.answer = (request) => {
      if (request.path.includes("/kube-public/")) return undefined;
      return request.path.endsWith("/log") ? this.askText(request) : this.ask(request);
    };
    return fake;
  }
}
