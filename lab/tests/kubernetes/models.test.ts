import type { ApiObject } from "../../kubernetes/apiObject";
import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../base/json";
import { chartModel } from "../../kubernetes/models";
import { renderModel } from "../../kubernetes/models/render";
import type { ReleaseRequest } from "../../kubernetes/chart";
import { dnsReleases, foundation, inferenceReleases, secretsReleases } from "./foundation";

const releases = {
  ...foundation(),
  ...dnsReleases(),
  ...secretsReleases(),
  ...inferenceReleases(),
};
function render({ chart, ...release }: ReleaseRequest): readonly ApiObject[] {
  const model = chartModel(chart);
  if (model === undefined) throw new Error(`${chart}: not in the catalogue`);
  return renderModel(model, release);
}
const rendered = Object.values(releases).flatMap(render);

const one = (kind: string, name: string): ApiObject => {
  const found = rendered.filter((object) => object.kind === kind && object.metadata.name === name);
  expect(found).toHaveLength(1);
  return found[0] ?? { apiVersion: "", kind, metadata: { name } };
};

const pod = (object: ApiObject): JsonObject => objectAt(object, "spec", "template", "spec");
const isWorkload = ({ kind }: ApiObject): boolean =>
  ["Deployment", "DaemonSet", "StatefulSet", "Job"].includes(kind);
const containersOf = (object: ApiObject): readonly JsonObject[] => [
  ...objectsAt(pod(object), "initContainers"),
  ...objectsAt(pod(object), "containers"),
];
describe("a modelled chart with the values of the program", () => {
  it("labels every object and pod as modelled", () => {
    const label = "lab.hybrid.cluster/modelled";
    for (const object of rendered) {
      expect(textAt(object, "metadata", "labels", label)).toBe("true");
    }
    for (const object of rendered.filter(isWorkload)) {
      expect(textAt(object, "spec", "template", "metadata", "labels", label)).toBe("true");
    }
  });

  it("has a memory limit for every container, including init containers", () => {
    const unlimited = rendered
      .filter(isWorkload)
      .flatMap(containersOf)
      .filter((container) => textAt(container, "resources", "limits", "memory") === "");
    expect(unlimited).toEqual([]);
  });

  const vps = { "hybrid.cluster/site": "vps" };
  const home = { "hybrid.cluster/site": "home" };
  const linux = { "kubernetes.io/os": "linux" };
  it.each<[string, string, JsonObject]>([
    ["DaemonSet", "cilium", linux],
    ["DaemonSet", "cilium-envoy", linux],
    ["Deployment", "cilium-operator", { ...linux, ...vps }],
    ["Deployment", "hcloud-csi-controller", vps],
    ["DaemonSet", "hcloud-csi-node", vps],
    ["Deployment", "proxmox-csi-plugin-controller", home],
    ["DaemonSet", "proxmox-csi-plugin-node", home],
    ["Deployment", "local-path-provisioner", vps],
    ["Deployment", "gpu-operator", { ...home, "nvidia.com/gpu": "true" }],
    ["Deployment", "cert-manager", { ...linux, ...vps }],
    ["Deployment", "cert-manager-webhook", { ...linux, ...vps }],
    ["Deployment", "cert-manager-cainjector", { ...linux, ...vps }],
    ["Job", "cert-manager-startupapicheck", { ...linux, ...vps }],
  ])("selects the nodes of %s %s", (kind, name, selector) => {
    expect(pod(one(kind, name))["nodeSelector"]).toEqual(selector);
  });

  it.each<[string, string, readonly string[], Json]>([
    ["DaemonSet", "cilium", ["spec", "updateStrategy", "rollingUpdate", "maxUnavailable"], 1],
    ["DaemonSet", "cilium", ["spec", "template", "spec", "hostNetwork"], true],
    ["DaemonSet", "hcloud-csi-node", ["spec", "template", "spec", "hostNetwork"], true],
    [
      "DaemonSet",
      "proxmox-csi-plugin-node",
      ["spec", "template", "spec", "tolerations"],
      [{ operator: "Exists" }],
    ],
    [
      "Deployment",
      "proxmox-csi-plugin-controller",
      ["spec", "template", "metadata", "annotations"],
      { "hybrid.cluster/config-hash": "hash" },
    ],
    [
      "Deployment",
      "cert-manager",
      ["spec", "template", "spec", "priorityClassName"],
      "system-cluster-critical",
    ],
    ["PodDisruptionBudget", "cert-manager-webhook", ["spec", "maxUnavailable"], 1],
    ["PodDisruptionBudget", "cilium-operator", ["spec", "maxUnavailable"], 1],
    ["PodDisruptionBudget", "openbao", ["spec", "maxUnavailable"], 1],
    ["StatefulSet", "openbao", ["spec", "podManagementPolicy"], "Parallel"],
    ["StatefulSet", "vault", ["spec", "podManagementPolicy"], "Parallel"],
    ["StatefulSet", "openbao", ["spec", "updateStrategy", "type"], "OnDelete"],
    ["StatefulSet", "openbao", ["spec", "serviceName"], "openbao-internal"],
    ["StorageClass", "hcloud-volumes", ["reclaimPolicy"], "Retain"],
    ["StorageClass", "local-path", ["provisioner"], "rancher.io/local-path"],
    ["ConfigMap", "cilium-config", ["data", "mtu"], "1420"],
    [
      "ConfigMap",
      "cilium-config",
      ["data", "gateway-api-hostnetwork-nodelabelselector"],
      "hybrid.cluster/site=vps",
    ],
  ])("renders %s %s %j", (kind, name, path, value) => {
    expect(valueAt(one(kind, name), ...path)).toEqual(value);
  });

  it.each(["openbao", "vault"])("adds the extra containers in the values of %s", (name) => {
    const containers = objectsAt(
      one("StatefulSet", name),
      "spec",
      "template",
      "spec",
      "containers",
    );
    expect(containers.map((container) => container["name"])).toEqual([name, "replication"]);
  });

  it("spreads cert-manager's controllers by the labels that their pods have", () => {
    const object = one("Deployment", "cert-manager");
    const [spread] = objectsAt(pod(object), "topologySpreadConstraints");
    const labels = objectAt(object, "spec", "template", "metadata", "labels");
    expect(labels).toMatchObject(objectAt(spread, "labelSelector", "matchLabels"));
  });

  it("has one default storage class", () => {
    const key = "storageclass.kubernetes.io/is-default-class";
    const defaults = rendered.filter(
      (object) => textAt(object, "metadata", "annotations", key) === "true",
    );
    expect(defaults.map(({ metadata }) => metadata.name)).toEqual(["proxmox"]);
  });

  it("restarts Cilium's pods only when their configuration changes", () => {
    const sums = (mtu: number): string => {
      const { values } = releases.cilium;
      const agent = render({ ...releases.cilium, values: { ...values, MTU: mtu } }).find(
        ({ kind, metadata }) => kind === "DaemonSet" && metadata.name === "cilium",
      );
      const key = "cilium.io/cilium-configmap-checksum";
      return textAt(agent, "spec", "template", "metadata", "annotations", key);
    };
    expect(sums(1_420)).toBe(sums(1_420));
    expect(sums(1_420)).not.toBe(sums(1_320));
  });

  it("prefixes workload names with the release name", () => {
    const renamed = render({ ...releases.hcloudCsi, name: "other" });
    const names = renamed.filter(isWorkload).map(({ metadata }) => metadata.name);
    expect(names).toEqual(["other-hcloud-csi-controller", "other-hcloud-csi-node"]);
  });

  it("omits webhook configurations, because no webhook runs in the lab", () => {
    expect(rendered.filter(({ kind }) => kind.endsWith("WebhookConfiguration"))).toEqual([]);
  });

  it("rejects gatewayClass.create: auto", () => {
    const gatewayAPI = { enabled: true, gatewayClass: { create: "auto" } };
    expect(() => render({ ...releases.cilium, values: { gatewayAPI } })).toThrow(
      'gatewayAPI.gatewayClass.create: expected "true" or "false", got "auto"',
    );
  });
});

it("has no model of a chart that the catalogue does not have", () => {
  expect(chartModel("oci://example.org/charts/unheard-of")).toBeUndefined();
});
