import { machinesIn } from "../../../cli/commands/destroy/machines";
import type { Resource } from "../../../cli/stack/state/resources";
import type { MachineAnswer } from "../../../cli/stack/vendors/machines";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { NodeSettings } from "../../../config/sections/settings";

const pc = { name: "pc", address: "192.0.2.5", mac: "02:00:00:00:00:01" };
const { name, address, mac } = pc;
const node = { name, address, site: "home", machine: { mac } } as NodeSettings;
const machine: Resource = {
  urn: `urn:pulumi:test::hybrid::${resourceType.hybridCluster}$${resourceType.talosNode}$${resourceType.ownMachine}::${name}`,
  type: resourceType.ownMachine,
  custom: true,
  outputs: { keepers: { mac } },
};

describe("a machine without a machine config in the state", () => {
  it.each<[string, object, object[]]>([
    ["is reset if it runs as a node", { isNode: true, links: [{ mac }] }, [pc]],
    ["stays in maintenance mode", { isNode: false, links: [{ mac }] }, []],
    ["stays if another node answers", { isNode: true, links: [{ mac: "02:00:00:00:00:02" }] }, []],
    ["is remembered if nothing answers", { cause: "no Talos answers" }, [pc]],
  ])("%s", async (_, answer, expected) => {
    const readHardware = jest.fn(() => Promise.resolve(answer as MachineAnswer));
    expect(await machinesIn({ readHardware }, [machine], [node])).toEqual(expected);
    expect(readHardware).toHaveBeenCalledWith(address, undefined);
  });
});
