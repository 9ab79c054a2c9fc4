import { placementIsChecked } from "../../../policies/rules/placement/placementIsChecked";
import { podsCanBeScheduled } from "../../../policies/rules/placement/podsCanBeScheduled";
import { type Subject, violationsOf } from "../../support/violationsOf";
import { compliantCluster, configuration, manifest, nodeOf, onSite, release } from "../subjects";

const object = (type: string, spec: object = {}): Subject => manifest(type, "own", { spec });
const patch = (text: string): Subject => ({
  ...configuration("own", [text]),
  parent: nodeOf("own"),
});
const messages = async (rule: typeof placementIsChecked, one: Subject) =>
  (await violationsOf(rule, [...compliantCluster, one])).violations;

describe("a way to add or move a pod or a node", () => {
  it.each<[string, (placed: object) => object]>([
    ["apps/v1:Deployment", (spec) => ({ template: { spec } })],
    ["postgresql.cnpg.io/v1:Cluster", (affinity) => ({ affinity })],
    ["postgresql.cnpg.io/v1:Pooler", (spec) => ({ template: { spec } })],
    ["k8s.mariadb.com/v1alpha1:MaxScale", (spec) => spec],
    ["monitoring.coreos.com/v1:Alertmanager", (spec) => spec],
    ["operator.knative.dev/v1beta1:KnativeServing", (one) => ({ workloads: [one] })],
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

  it.each<Subject>([
    object("apps/v1:DeploymentPatch", { template: { spec: onSite("home") } }),
    object("core/v1:NodePatch"),
    object("core/v1:Binding"),
    object("admissionregistration.k8s.io/v1:MutatingWebhookConfiguration"),
    object("mutations.gatekeeper.sh/v1:Assign"),
    object("helm.toolkit.fluxcd.io/v2:HelmRelease"),
    object("sources.knative.dev/v1:ContainerSource"),
    object("k8s.mariadb.com/v1alpha1:SqlJob"),
    object("argoproj.io/v1alpha1:Rollout"),
    manifest("node.k8s.io/v1:RuntimeClass", "own", { scheduling: onSite("home") }),
    release("reloader", {}, { name: "own", postrender: "./move.sh" }),
    patch("machine: {pods: [{}]}"),
    patch("machine: {nodeTaints: {a: NoSchedule}}"),
    patch("machine: {kubelet: {extraArgs: {node-labels: a=b}}}"),
    patch("machine: {kubelet: {extraArgs: {register-with-taints: 'a:NoSchedule'}}}"),
    patch("cluster: {inlineManifests: [{}]}"),
    configuration("own", []),
    { type: "proxmoxve:cloned/vm:Vm", name: "own" },
    { type: "hcloud:index/server:Server", name: "own", inputs: { userData: "version: v1alpha1" } },
    { type: "command:local:Command", name: "own" },
  ])("is named as unchecked for $type", async (one) => {
    expect(await messages(placementIsChecked, one)).toEqual([
      expect.stringMatching(/'own'.*is unchecked/),
    ]);
  });
});
