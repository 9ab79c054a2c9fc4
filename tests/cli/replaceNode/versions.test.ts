import { schematicRefusals, versionRefusals } from "../../../cli/commands/replace-node/versions";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import { machinePatch } from "../../../components/talosNode/machineConfig/machine";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { homeNode, settings, vpsNode } from "../../support/settings";
import { closeFakeNodes, deployed, FakeNodes } from "../maintenance/fakeNodes";

describe("the versions of a new node", () => {
  let fake: FakeNodes;

  beforeAll(async () => {
    fake = await FakeNodes.start();
  });

  afterAll(closeFakeNodes);

  it.each([deployed, {}])("may be %j", async (wanted) => {
    expect(await versionRefusals(await fake.open(), wanted)).toEqual([]);
  });

  it("must be deployed", async () => {
    expect(await versionRefusals(await fake.open(), { talosVersion: "v1.13.9" })).toEqual([
      expect.stringContaining("talosVersion: the cluster runs v1.13.8, got v1.13.9"),
    ]);
  });

  it("are refused during an upgrade", async () => {
    const journal = "/api/v1/namespaces/kube-system/configmaps/hybrid-upgrade";
    fake.cluster.set(journal, { data: { progress: "{}" } });
    expect(await versionRefusals(await fake.open(), deployed)).toEqual([
      expect.stringContaining("--abandon"),
    ]);
  });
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
    stack: "mine",
    nodes,
    resources: configurations,
    settings: { ...old, sites: { ...old.sites, home } },
  } as unknown as NodeContext;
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
