import { hostname } from "node:os";
import { deprecatedApisIn } from "../../../cli/commands/upgrade/deprecatedApis";
import { earlierRunRefusals } from "../../../cli/commands/upgrade/earlierRun";
import {
  gpuRefusals,
  pairRefusals,
  patchRefusals,
  pathRefusals,
} from "../../../cli/commands/upgrade/refusals";
import type { RunningNode } from "../../../cli/deploy/nodes/runningVersions";
import { stepsTo, unknownVersions } from "../../../cli/deploy/nodes/upgradeSteps";
import { nodes } from "../../simulation/talosWorld";
import { settings } from "../../support/settings";

const target = { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.3" };
const [[gpuNode], [vpsNode]] = [nodes.gpu, nodes.vps0];

const running = (
  talos: string,
  kubernetes: string,
  controllers = [kubernetes],
): readonly RunningNode[] =>
  [
    { ...gpuNode, name: "gpu" },
    { ...vpsNode, name: "cp" },
    { ...vpsNode, name: "worker", role: "worker" as const },
  ].map((node) => ({
    node: { ...node, address: "" },
    versions: {
      talos: [talos],
      kubelet: [kubernetes],
      apiServer: [],
      controllers: [],
      ...(node.role === "controlplane" && { apiServer: [kubernetes], controllers }),
    },
  }));
const steps = stepsTo(target, running("v1.12.11", "v1.35.4"));

it("upgrades Talos, the control plane and the kubelets in this order, the GPU node last", () => {
  expect(steps.map(({ part, node }) => `${part} ${node}`)).toEqual([
    "talos worker",
    "talos cp",
    "talos gpu",
    "apiServer cp",
    "controllers cp",
    "kubelet worker",
    "kubelet cp",
    "kubelet gpu",
  ]);
});

it("holds the later parts of a node at their running version", () => {
  expect(steps.slice(3, 6).map(({ held }) => held)).toEqual([
    { controllers: "v1.35.4", kubelet: "v1.35.4" },
    { kubelet: "v1.35.4" },
    {},
  ]);
});

it("plans nothing for versions that run, or that the stack file lacks", () => {
  expect(stepsTo(target, running("v1.13.9", "v1.36.3"))).toEqual([]);
  expect(stepsTo({}, running("v1.13.1", "v1.35.4"))).toEqual([]);
});

it("does not count an old scheduler or a missing pod as upgraded", () => {
  expect(stepsTo(target, running("v1.13.9", "v1.36.3", ["v1.36.3", "v1.35.4"]))).toHaveLength(1);
  expect(unknownVersions(running("v1.13.9", "v1.36.3", []))).toHaveLength(1);
});

it.each([
  ["v1.11.6", "v1.36.3", /talosVersion: upgrade one minor.*newest release of 1.12 first/],
  ["v1.13.9", "v1.34.2", /kubernetesVersion: upgrade one minor.*newest release of 1.35 first/],
  ["v1.14.0", "v1.36.3", /cannot go back.*set it to v1.14.0/],
])("refuses the path from Talos %s and Kubernetes %s", (talos, kubernetes, message) => {
  expect(pathRefusals(stepsTo(target, running(talos, kubernetes)))[0]).toMatch(message);
});

it.each([
  [{ kubernetesVersion: "v1.36.3" }, "v1.35.4", "Talos v1.12.11 with Kubernetes v1.36.3"],
  [{ talosVersion: "v1.13.9" }, "v1.30.2", "Talos v1.13.9 with Kubernetes v1.30.2"],
])("refuses %j with the other version that runs", (wanted, kubernetes, message) => {
  expect(pairRefusals(wanted, running("v1.12.11", kubernetes)).join()).toContain(message);
});

it("accepts the next minor version of both", () => {
  expect([...pathRefusals(steps), ...pairRefusals(target, running("v1.12.11", "v1.35.4"))]).toEqual(
    [],
  );
});

it("refuses a patch that sets the image of the kubelet", () => {
  const talosPatches = { all: [{ machine: { kubelet: { image: "kubelet:v1.35.4" } } }] };
  expect(patchRefusals({ ...settings(), talosPatches }, steps)[0]).toContain(
    "machine.kubelet.image",
  );
});

it("needs consent for the GPU node only if it reboots", () => {
  const stack = { ...settings(), nodes: [{ ...gpuNode, name: "gpu" }] };
  expect(gpuRefusals(stack, steps, "hybrid upgrade")[0]).toContain("hybrid upgrade --gpu");
  expect(gpuRefusals(stack, steps.slice(3), "hybrid upgrade")).toEqual([]);
});

it.each([
  ["continues a run with the same versions", {}, /^$/],
  ["refuses other versions", { target: { talosVersion: "v1.13.8" } }, /v1.13.8 is unfinished/],
  [
    "refuses while a run is active",
    { holder: { host: hostname(), pid: process.pid } },
    /is running/,
  ],
  [
    "refuses a run of another machine",
    { holder: { host: "other.invalid", pid: 2 ** 30 } },
    /--abandon/,
  ],
])("%s", (_, earlier, message) => {
  const progress = { target, settingsHash: "", snapshot: "", ...earlier };
  expect(earlierRunRefusals(progress, target, "hybrid upgrade").join()).toMatch(message);
});

it.each([
  ["", "no removal is planned"],
  ["1.37", "will be removed in 1.37"],
  ["1.36", "REMOVED in 1.36; its clients fail after this upgrade"],
])("names a deprecated API whose removal is %j", (release, text) => {
  const metrics = `apiserver_requested_deprecated_apis{group="batch",removed_release="${release}",resource="jobs",subresource="",version="v1beta1"} 1\n`;
  expect(deprecatedApisIn(metrics, "v1.36.3")).toEqual([`batch/v1beta1 jobs: ${text}`]);
});
