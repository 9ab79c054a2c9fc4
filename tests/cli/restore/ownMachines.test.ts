import type { DataContext } from "../../../cli/backups/loss/loss";
import { disksOfLiveCluster, disksOfNewCluster } from "../../../cli/commands/restore/disks";
import {
  machineOfClaim,
  type MachineView,
  nameMachines,
} from "../../../cli/commands/restore/ownMachines";
import { verdictOf } from "../../../cli/commands/restore/verdict";
import { fatesOf, type Resource } from "../../../cli/stack/state/resources";
import { type Json, mergeJson, objectAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { exampleText } from "../../support/examples";
import { hardware, machineNode } from "../../support/hardware";

const node = machineNode();
const settings = { ...parseSettings(exampleText("machine"), "machine"), nodes: [node] };
const viewsOf = (answer: MachineView["answer"], volumes: MachineView["volumes"] = "unknown") => ({
  machines: [{ node, answer, volumes }],
  silence: {},
});
const silent = { cause: "no Talos answers", fix: "start it" };

const prefix = `urn:pulumi:main::hybrid::${resourceType.hybridCluster}$${resourceType.talosNode}`;
const component = {
  urn: `${prefix}::home-0`,
  type: resourceType.talosNode,
  inputs: { site: "home", role: "controlplane" },
};
const machine = {
  urn: `${prefix}$${resourceType.ownMachine}::home-0`,
  type: resourceType.ownMachine,
  parent: component.urn,
  outputs: { keepers: { mac: node.machine.mac } },
};
const resources: readonly Resource[] = [component, machine];

it.each<[string, MachineView["answer"], readonly string[], string]>([
  ["runs", hardware({ isNode: true }), [], "exists"],
  ["is in maintenance mode", hardware(), [], "lost"],
  ["is silent", silent, [], "unknown"],
  ["has another machine at its address", hardware({ links: [] }), [], "unknown"],
  ["is named by the owner", silent, ["home-0"], "lost"],
])("judges a machine that %s", (_, answer, named, fate) => {
  const { nodes } = verdictOf({ resources, views: viewsOf(answer), named, responding: [] });
  expect(nodes.map((one) => one.fate)).toEqual([fate]);
});

it("does not keep a machine as an identity of the cluster", () => {
  expect(fatesOf(resources).inCluster).toEqual([machine]);
});

describe("a claim on a machine", () => {
  const volumeName = "pvc-00000000-0000-4000-8000-000000000001";
  const directory = `${volumeName}_wiki_data`;
  const claim = {
    metadata: { namespace: "wiki", name: "data" },
    spec: {
      storageClassName: "machine-volumes",
      volumeName,
      resources: { requests: { storage: "1Gi" } },
    },
  };

  it("is bound to its directory if the partition has survived", () => {
    expect(disksOfNewCluster([claim], viewsOf(hardware(), "all"), settings)).toMatchObject({
      lostClaims: [],
      volumes: [{ spec: { local: { path: `/var/mnt/volumes/${directory}` } } }],
    });
    expect(disksOfNewCluster([claim], viewsOf(hardware(), []), settings)).toMatchObject({
      lostClaims: ["wiki/data"],
      volumes: [],
    });
  });

  it("gets the name of its machine, so that the next restore finds it among several", async () => {
    const patch = jest.fn((_path: string, _body: Json) => Promise.resolve());
    const { volumes } = disksOfNewCluster([claim], viewsOf(hardware(), "all"), settings);
    await nameMachines({ cluster: { patch } } as unknown as DataContext, volumes);
    const [[path, body] = []] = patch.mock.calls;
    const views = ["other", node.name].map((name): MachineView => ({
      node: { ...node, name },
      answer: hardware(),
      volumes: "all",
    }));
    expect(path).toBe("/api/v1/namespaces/wiki/persistentvolumeclaims/data");
    expect(machineOfClaim(views, claim)).toBeUndefined();
    expect(machineOfClaim(views, objectAt(mergeJson(claim, body ?? {})))).toBe(views[1]);
  });

  it("is lost in a running cluster only if the machine lacks its directory", () => {
    const lostWith = (volumes: MachineView["volumes"]) =>
      disksOfLiveCluster(
        [claim],
        disksOfNewCluster([claim], viewsOf(hardware(), "all"), settings).volumes,
        viewsOf(hardware({ isNode: true }), volumes),
        settings,
      ).lostClaims;
    expect([lostWith([directory]), lostWith("unknown"), lostWith(["other"])]).toEqual([
      [],
      [],
      ["wiki/data"],
    ]);
  });
});
