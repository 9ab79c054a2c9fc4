import { drain, uncordon } from "../../../cli/deploy/nodes/drain";
import { passGate, waitFor } from "../../../cli/deploy/nodes/health";
import { talosctl } from "../../../cli/deploy/nodes/programs";
import type { Stack } from "../../../cli/stack/cluster/administrator";
import type { Journal } from "../../../cli/deploy/nodes/upgradeJournal";
import { upgradeTalos } from "../../../cli/commands/upgrade/talosStep";
import { machineStage } from "../../../components/gate/machineState";
import { schematicAnnotation } from "../../../config/schematicId";
import { settings, vpsNode } from "../../support/settings";

jest.mock("../../../cli/deploy/nodes/drain");
jest.mock("../../../cli/deploy/nodes/health");
jest.mock("../../../cli/deploy/nodes/programs");
jest.mock("../../../components/gate/machineState");

const [from, to] = ["v1.13.8", "v1.13.9"];

/** The output of `talosctl get extensions --output json`. */
const extensions = (schematic: string): string =>
  [
    "WARNING: the server is older than the client",
    ...[
      { name: "qemu-guest-agent", version: "10.1.0" },
      { name: "schematic", version: schematic },
    ].map((metadata) => JSON.stringify({ spec: { metadata } }, null, 4)),
  ].join("\n");

/** The actions of a step on a node in some state. With `changes: "schematic"`, the versions stand for schematics. */
async function actionsOn({
  version = from,
  installed = from,
  boots = to,
  bootId = "",
  changes = "version",
  hasOldStatus = false,
  stage = "running",
  nodes = settings().nodes,
}): Promise<string> {
  const actions: string[] = [];
  const note = (action: string): Promise<void> => Promise.resolve(void actions.push(action));
  let boot = 1;
  const isSchematic = changes === "schematic";
  const talosVersion = (): string => (isSchematic ? to : version);
  jest.mocked(machineStage).mockResolvedValue(stage);
  jest.mocked(drain).mockImplementation(() => note("drain"));
  jest.mocked(uncordon).mockImplementation(() => note("uncordon"));
  jest.mocked(passGate).mockImplementation(() => note("gate"));
  jest.mocked(waitFor).mockImplementation(async (_stack, _what, problems) => {
    expect(await problems()).toEqual([]);
  });
  jest.mocked(talosctl).mockImplementation(async (_stack, _node, [command = "", ...flags]) => {
    if (command === "read") return String(boot);
    if (command === "version") return `Server:\n Tag: ${talosVersion()}`;
    if (command === "get") return extensions(version);
    if (command === "upgrade") installed = boots;
    if (!flags.includes("--no-reboot")) [boot, version] = [boot + 1, installed];
    await note(command);
    return "";
  });
  const ask = () => ({
    metadata: { annotations: { [schematicAnnotation]: version } },
    status: {
      nodeInfo: { osImage: `Talos (${talosVersion()})`, bootID: String(hasOldStatus ? 1 : boot) },
      conditions: [{ type: "Ready", status: "True" }],
    },
  });
  const stack = {
    settings: settings(),
    nodes,
    api: { ask },
    clients: {},
    log: jest.fn(),
  } as unknown as Stack;
  const journal = { progress: { bootId }, update: () => note("record") } as unknown as Journal;
  const node = { ...vpsNode(), address: "" };
  const change = isSchematic ? { from: to, to, schematic: { from, to } } : { from, to };
  await upgradeTalos(stack, journal, node, { part: "talos", node: node.name, held: {}, ...change });
  return actions.join(" ");
}

it.each([
  ["is unchanged", {}, "drain gate record upgrade drain gate reboot gate uncordon"],
  ["has the image installed", { bootId: "1", installed: to }, "drain gate reboot gate uncordon"],
  [
    "has an aborted installation",
    { bootId: "1" },
    "drain gate reboot drain gate record upgrade drain gate reboot gate uncordon",
  ],
  ["has booted the image", { bootId: "0", version: to }, "gate uncordon"],
  ["was rolled back", { bootId: "0" }, "drain gate record upgrade drain gate reboot gate uncordon"],
])("upgrades a node that %s", async (_, state, actions) => {
  expect(await actionsOn(state)).toBe(actions);
  expect(await actionsOn({ ...state, changes: "schematic" })).toBe(actions);
});

it("does not drain the only node", async () => {
  expect(await actionsOn({ nodes: [vpsNode()] })).toBe(
    "gate record upgrade gate reboot gate uncordon",
  );
});

it("upgrades a node that runs Talos 1.12", async () => {
  expect(await actionsOn({ version: "v1.12.6" })).toBe("drain gate record upgrade gate uncordon");
});

it("stops at a node that boots the old schematic again", async () => {
  await expect(actionsOn({ boots: from, changes: "schematic" })).rejects.toThrow(
    `with the schematic ${from} again`,
  );
});

it("does not take the status before the reboot for that of the new schematic", async () => {
  await expect(actionsOn({ changes: "schematic", hasOldStatus: true })).rejects.toThrow(
    "it is not ready",
  );
});

it("stops at a node that boots the old version again", async () => {
  await expect(actionsOn({ boots: from })).rejects.toThrow("has booted v1.13.8 again");
});

it("stops at a ready node whose boot waits for a service", async () => {
  await expect(actionsOn({ stage: "booting" })).rejects.toThrow("Talos is in the stage 'booting'");
});
