import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { program } from "../../../base/root";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { Faults } from "../../../simulation/faults";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { createPrimaryIp } from "../../../simulation/hetzner/primaryIps";
import { talosTable } from "../../../simulation/plugins/tables/talos";
import { Store } from "../../../simulation/store";
import { compareRecovery } from "../conformance/recovery";
import { hcloudTable } from "../../../simulation/plugins/tables/hcloud";
import { compare } from "../conformance/compare";
import { PluginProcess } from "../conformance/pluginProcess";

const type = "hcloud:index/network:Network";
const world = mkdtempSync(path.join(tmpdir(), "hybrid-conformance-"));
let plugin: PluginProcess;

beforeAll(async () => {
  const args = [...program("simulation/plugins/main.ts"), "hcloud", hcloudTable.version, world];
  plugin = await PluginProcess.start(process.execPath, ...args);
  await plugin.configure({});
});
afterAll(() => {
  plugin.stop();
  rmSync(world, { recursive: true, force: true });
});

it("reports where a plugin differs from its table, and nothing else", async () => {
  const facts = hcloudTable.resources[type];
  if (facts === undefined) throw new Error(`the table lacks ${type}`);
  expect(await compare(plugin, type, facts)).toEqual([]);
  const ipRange = { type: "string", isRequired: true, change: "update" } as const;
  const other = { ...facts, properties: { ...facts.properties, ipRange } };
  expect(await compare(plugin, type, other)).toEqual([
    `${type} ipRange (changed): expected "update", got "replace"`,
  ]);
});

it("compares the failed creation and the import of a server", async () => {
  expect(await compareRecovery(plugin, resourceType.server)).toEqual([
    expect.stringContaining("not found"),
  ]);
  const store = new Store(world);
  const cloud = new HetznerCloud(store);
  const address = createPrimaryIp(cloud, { name: "any", location: "hil" });
  cloud.include("primary_ip", { ...address, id: 1, name: "one" });
  new Faults(store).inject({
    vendor: "hetzner",
    operation: "enable_server_backup",
    kind: "serverError",
    times: 1,
  });
  store.close();
  expect(await compareRecovery(plugin, resourceType.server)).toEqual([]);
});

it("sends the Talos plugin one kind of credentials, and states with their version", async () => {
  const args = [...program("simulation/plugins/main.ts"), "talos", talosTable.version, world];
  const talos = await PluginProcess.start(process.execPath, ...args);
  try {
    const diff = jest.spyOn(talos, "diff");
    for (const [name, facts] of Object.entries(talosTable.resources)) {
      diff.mockClear();
      expect(await compare(talos, name, facts)).toEqual([]);
      expect(await compareRecovery(talos, name)).toEqual([]);
      expect(diff.mock.lastCall?.[1].outputs["__meta"]).toBe(
        name.endsWith(":Schematic") ? undefined : '{"schema_version":"1"}',
      );
    }
  } finally {
    talos.stop();
  }
});
