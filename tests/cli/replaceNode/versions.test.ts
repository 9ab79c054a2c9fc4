import { ApiError } from "../../../components/kubernetes/connection";
import type { Stack } from "../../../cli/stack/cluster/administrator";
import { schematicRefusals, versionRefusals } from "../../../cli/commands/replace-node/versions";
import { serializeDocument } from "../../../components/talos/document";
import { machinePatch } from "../../../components/talos/machine";
import { resourceType } from "../../../config/resourceTypes";
import { homeNode, settings, vpsNode } from "../../support/settings";

const cluster = { talosVersion: "v1.13.9", kubernetesVersion: "v1.35.4" };
const resources = [{ type: resourceType.hybridCluster, inputs: { cluster } }];
const stack = (ask = (): Promise<unknown> => Promise.reject(new ApiError(404, "NotFound", ""))) =>
  ({ name: "mine", resources, api: { ask } }) as unknown as Stack;

it.each([cluster, {}])("accepts a stack file with the versions %j", async (wanted) => {
  expect(await versionRefusals(stack(), wanted)).toEqual([]);
});

it("refuses a version that is not deployed", async () => {
  expect(await versionRefusals(stack(), { kubernetesVersion: "v1.36.3" })).toEqual([
    expect.stringContaining("kubernetesVersion: the cluster runs v1.35.4, got v1.36.3"),
  ]);
});

it("refuses during an upgrade", async () => {
  const upgrading = stack(() => Promise.resolve({ data: { progress: "{}" } }));
  expect(await versionRefusals(upgrading, cluster)).toEqual([expect.stringContaining("--abandon")]);
});

it("refuses other extensions than those of the nodes of the same kind", () => {
  const old = settings();
  const nodes = [
    homeNode({ name: "a" }),
    homeNode({ name: "b" }),
    vpsNode({ name: "c" }),
    vpsNode({ name: "d" }),
  ].map((node) => ({ ...node, address: "" }));
  const configurations = nodes.map((node) => ({
    urn: `${resourceType.configurationApply}::${node.name}`,
    inputs: { configPatches: [serializeDocument(machinePatch(old, node))] },
  }));
  const home = {
    ...old.sites.home,
    extensions: [...old.sites.home.extensions, "siderolabs/iscsi-tools"],
  };
  const edited = {
    name: "mine",
    nodes,
    resources: configurations,
    settings: { ...old, sites: { ...old.sites, home } },
  } as unknown as Stack;
  const refusal: unknown = expect.stringContaining(
    "sites.home.extensions: the other nodes have the schematic ce4c980550dd",
  );
  expect(nodes.map((node) => schematicRefusals(edited, node))).toEqual([
    [refusal],
    [refusal],
    [],
    [],
  ]);
});
