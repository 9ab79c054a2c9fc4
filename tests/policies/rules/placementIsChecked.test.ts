import { criticalServicesStayOnVps } from "../../../policies/rules/placement/criticalServicesStayOnVps";
import { placementIsChecked } from "../../../policies/rules/placement/placementIsChecked";
import { podsCanBeScheduled } from "../../../policies/rules/placement/podsCanBeScheduled";
import { type Subject, violationsOf } from "../../support/violationsOf";
import { compliantCluster, configuration, manifest, nodeOf, onSite, release } from "../subjects";

const object = (type: string, spec: object = {}): Subject => manifest(type, "own", { spec });
const patch = (text: string): Subject => ({
  ...configuration("own", [text]),
  parent: nodeOf("own"),
});
const messages = async (rule: typeof placementIsChecked, subject: Subject) =>
  (await violationsOf(rule, [...compliantCluster, subject])).violations;

describe("a way to add or move a pod or a node", () => {
  it.each<[string, (placed: object) => object]>([
    ["apps/v1:Deployment", (spec) => ({ template: { spec } })],
    ["postgresql.cnpg.io/v1:Cluster", (affinity) => ({ affinity })],
    ["postgresql.cnpg.io/v1:Pooler", (spec) => ({ template: { spec } })],
    ["k8s.mariadb.com/v1alpha1:MaxScale", (spec) => spec],
    ["monitoring.coreos.com/v1:Alertmanager", (spec) => spec],
    ["operator.knative.dev/v1beta1:KnativeServing", (placement) => ({ workloads: [placement] })],
    [
      "pkg.crossplane.io/v1beta1:DeploymentRuntimeConfig",
      (spec) => ({ deploymentTemplate: { spec: { template: { spec } } } }),
    ],
  ])("is judged for %s", async (type, specOf) => {
    const [right, wrong] = [
      object(type, specOf(onSite("home"))),
      object(type, specOf(onSite("moon"))),
    ];
    expect(await messages(podsCanBeScheduled, wrong)).toEqual([
      expect.stringContaining("matches no node"),
    ]);
    expect(await messages(podsCanBeScheduled, right)).toEqual([]);
    expect(await messages(placementIsChecked, right)).toEqual([]);
  });

  it("is not refused for a label that a patch gives a node", async () => {
    const pods = object("apps/v1:Deployment", {
      template: { spec: { nodeSelector: { rack: "a" } } },
    });
    const withLabel = async (label: string) => {
      const metadata = { name: "own", labels: { [label]: "a" } };
      const node = { type: "kubernetes:core/v1:NodePatch", name: "own", inputs: { metadata } };
      return (await violationsOf(podsCanBeScheduled, [...compliantCluster, node, pods])).violations;
    };
    expect([await withLabel("rack"), await withLabel("row")]).toEqual([[], [expect.anything()]]);
  });

  it("is not refused for a patch that leaves the site to its target", async () => {
    const count = async (type: string): Promise<number> => {
      const metadata = { name: "own", namespace: "core" };
      const all = [...compliantCluster, manifest(type, "own", { metadata, spec: { replicas: 2 } })];
      const settings = { namespaces: ["core"] };
      return (await violationsOf(criticalServicesStayOnVps, all, settings)).violations.length;
    };
    expect([await count("apps/v1:StatefulSetPatch"), await count("apps/v1:StatefulSet")]).toEqual([
      0, 1,
    ]);
  });

  it.each<Subject>([
    object("apps/v1:DeploymentPatch", { template: { spec: onSite("home") } }),
    object("core/v1:NodePatch"),
    object("core/v1:Binding"),
    object("core/v1:LimitRange"),
    patch("cluster: {scheduler: {config: {profiles: []}}}"),
    object("admissionregistration.k8s.io/v1:MutatingWebhookConfiguration"),
    object("mutations.gatekeeper.sh/v1:Assign"),
    object("kustomize.toolkit.fluxcd.io/v1:Kustomization"),
    object("sources.knative.dev/v1:ContainerSource"),
    object("k8s.mariadb.com/v1alpha1:SqlJob"),
    object("argoproj.io/v1alpha1:Rollout"),
    manifest("node.k8s.io/v1:RuntimeClass", "own", { scheduling: onSite("home") }),
    release("reloader", {}, { name: "own", postrender: "./move.sh" }),
    release(
      "cert-manager",
      { global: onSite("vps"), nodeSelector: { rack: "a" } },
      { name: "own" },
    ),
    patch("machine: {pods: [{}]}"),
    patch("machine: {nodeTaints: {a: NoSchedule}}"),
    patch("machine: {kubelet: {extraArgs: {register-with-taints: 'a:NoSchedule'}}}"),
    patch("cluster: {inlineManifests: [{}]}"),
    configuration("own", []),
    { type: "proxmoxve:cloned/vm:Vm", name: "own" },
    { type: "hcloud:index/server:Server", name: "own", inputs: { userData: "version: v1alpha1" } },
    { type: "command:local:Command", name: "own" },
  ])("is named as unchecked for $type", async (subject) => {
    expect(await messages(placementIsChecked, subject)).toEqual([
      expect.stringMatching(/'own'.*is unchecked/),
    ]);
  });
});
