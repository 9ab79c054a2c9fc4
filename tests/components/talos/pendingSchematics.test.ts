import { Connection } from "../../../components/shared/kubernetes/connection";
import { nodeSchematic } from "../../../components/talosNode/machineConfig/schematic";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import { machinePatch } from "../../../components/talosNode/machineConfig/machine";
import { pendingSchematics } from "../../../components/talosNode/machineConfig/pendingSchematics";
import type { Json, JsonObject } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { schematicAnnotation } from "../../../config/model/nodes/schematicId";
import { simulatedVariable } from "../../../config/run/simulatedRun";
import { homeNode, settings, vpsNode } from "../../support/settings";

const old: Settings = {
  ...settings(),
  nodes: [vpsNode({ name: "vps" }), homeNode({ name: "vm" })],
};
const withExtensions = (extensions: string[]): Settings => ({
  ...old,
  sites: { ...old.sites, home: { ...old.sites.home, extensions } },
});
const added = withExtensions(["siderolabs/qemu-guest-agent", "siderolabs/iscsi-tools"]);
const withInstaller = (image: string): Settings => ({
  ...old,
  talosPatches: { vm: [{ machine: { install: { image } } }] },
});

const stateOf = (deployed: Settings): JsonObject =>
  Object.fromEntries(
    deployed.nodes.map((node) => [
      `urn:pulumi:mine::hybrid::${resourceType.configurationApply}::${node.name}`,
      {
        type: resourceType.configurationApply,
        outputs: { configPatches: [serializeDocument(machinePatch(deployed, node))] },
      },
    ]),
  );

const nodesOf = (booted: Settings): Json => ({
  items: booted.nodes.map((node) => ({
    metadata: {
      name: node.name,
      annotations: { [schematicAnnotation]: nodeSchematic(booted, node).id },
    },
  })),
});

const ask = jest.fn<Promise<Json>, []>();

/** @param nodes the response of the Kubernetes API; default: none */
function warnings(wanted: Settings, state: JsonObject, nodes?: Json): Promise<readonly string[]> {
  ask.mockReset();
  ask.mockImplementation(() =>
    nodes ? Promise.resolve(nodes) : Promise.reject(new Error("down")),
  );
  const connection = { server: "https://198.51.100.1:6443", ask, close: jest.fn() };
  jest.spyOn(Connection, "fromKubeconfig").mockReturnValue(connection as unknown as Connection);
  return pendingSchematics(wanted, state, "", "mine");
}

const pending: unknown = expect.stringMatching(
  /^hybrid:sites\.home\.extensions: .* pending on vm \(ce4c980550dd to \w{12}\)\. .*Fix: hybrid upgrade --stack mine$/,
);

it.each([
  ["an added extension before the update", added, old],
  ["an added extension after the update", added, added],
  ["a removed extension", withExtensions([]), old],
])("reports %s", async (_, wanted, deployed) => {
  expect(await warnings(wanted, stateOf(deployed), nodesOf(old))).toEqual([pending]);
});

it("reports nothing once the nodes have booted the schematic", async () => {
  expect(await warnings(added, stateOf(old), nodesOf(added))).toEqual([]);
});

it("reports a node whose image is not from the Image Factory", async () => {
  const nodes = { items: [{ metadata: { name: "vps" } }] };
  expect(await warnings(old, stateOf(old), nodes)).toEqual([
    expect.stringContaining("vps (none to ce4c980550dd)"),
  ]);
});

it("reports the schematic of a patched installer, if it has one", async () => {
  const own = withInstaller(`factory.talos.dev/nocloud-installer/${"a".repeat(64)}:v1.13.9`);
  expect(await warnings(own, stateOf(old), nodesOf(old))).toEqual([
    expect.stringMatching(/^hybrid:talosPatches: .* vm \(ce4c980550dd to a{12}\)/),
  ]);
  const built = withInstaller("registry.example.net/installer:v1.13.9");
  expect(await warnings(built, stateOf(old), nodesOf(old))).toEqual([]);
});

it("reports nothing for a node that this run creates", async () => {
  const state = stateOf({ ...old, nodes: old.nodes.slice(0, 1) });
  expect(await warnings(added, state, nodesOf(old))).toEqual([]);
});

it("compares with the state if the Kubernetes API does not respond", async () => {
  expect(await warnings(added, stateOf(old))).toEqual([pending]);
  expect(await warnings(old, stateOf(old))).toEqual([]);
});

it("does not connect to another machine in an offline run", async () => {
  const environment = jest.replaceProperty(process, "env", { [simulatedVariable]: "1" });
  expect(await warnings(added, stateOf(old), nodesOf(added))).toEqual([pending]);
  expect(ask).not.toHaveBeenCalled();
  environment.restore();
});
