import { parse } from "yaml";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { type Json, objectAt, textAt, valueAt } from "../../base/json";
import { ProgramGraph, recordGraph } from "../support/programGraph";
import { settings } from "../support/settings";

const swappiness = (value: string) => ({ machine: { sysctls: { "vm.swappiness": value } } });
const watchdog = { apiVersion: "v1alpha1", kind: "WatchdogTimerConfig", device: "/dev/watchdog0" };
const overrides = {
  talosPatches: {
    "talos-pve-worker-0": [swappiness("30")],
    worker: [swappiness("20")],
    all: [swappiness("10"), watchdog],
  },
  helmValues: {
    cilium: { hubble: { enabled: true }, operator: { podDisruptionBudget: null } },
    "external-secrets": { log: { level: "debug" } },
  },
};

describe("talosPatches and helmValues", () => {
  let graph: ProgramGraph;
  beforeAll(async () => {
    graph = await recordGraph(overrides);
  });

  const patchesOf = (node: string): readonly Json[] =>
    (graph.one("ConfigurationApply", node).properties["configPatches"] as readonly string[]).map(
      (text) => (typeof text === "string" ? (parse(text) as Json) : null),
    );

  it("patch the machine configs in the order: all nodes, role, node", () => {
    const values = (node: string): readonly string[] =>
      patchesOf(node).flatMap(
        (patch) => textAt(patch, "machine", "sysctls", "vm.swappiness") || [],
      );
    expect(values("talos-pve-worker-0")).toEqual(["10", "20", "30"]);
    expect(values("talos-vps-cp-0")).toEqual(["10"]);
    expect(patchesOf("talos-vps-cp-0")).toContainEqual(watchdog);
  });

  it("override the values of the program's releases", () => {
    const values = (name: string): Json =>
      objectAt(graph.one("Release", name).properties, "values");
    const cilium = values("hybrid-network");
    expect(valueAt(cilium, "hubble", "enabled")).toBe(true);
    expect(valueAt(cilium, "operator", "podDisruptionBudget")).toBeUndefined();
    expect(valueAt(cilium, "operator", "replicas")).toBe(2);
    expect(valueAt(values("hybrid-vault-external-secrets"), "log", "level")).toBe("debug");
  });

  it("are in the output of 'hybrid render'", () => {
    const files = new Map(renderedFiles(settings(overrides)).map(({ name, text }) => [name, text]));
    expect(files.get("nodes/talos-pve-worker-0.yaml")).toMatch('vm.swappiness: "30"');
    const cilium = parse(files.get("platform/cilium.yaml") ?? "") as Json;
    expect(valueAt(cilium, "hubble", "enabled")).toBe(true);
  });
});
