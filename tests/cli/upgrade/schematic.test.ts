import { changedSchematicRefusals } from "../../../cli/commands/upgrade/earlierRun";
import { planText } from "../../../cli/commands/upgrade/planText";
import { installerRefusals } from "../../../cli/commands/upgrade/refusals";
import type { NodeContext } from "../../../cli/deploy/nodes/context";
import { runningVersions } from "../../../cli/deploy/nodes/runningVersions";
import {
  type UpgradeStep,
  stepsTo,
  type UpgradeTarget,
} from "../../../cli/deploy/nodes/upgradeSteps";
import { nodeSchematic, schematic } from "../../../components/talosNode/machineConfig/schematic";
import type { Settings } from "../../../config/sections/settings";
import { schematicAnnotation } from "../../../config/model/nodes/schematicId";
import { homeNode, settings, vpsNode } from "../../support/settings";

const runs = "v1.13.8";
const old: Settings = {
  ...settings(),
  nodes: [vpsNode({ name: "vps" }), homeNode({ name: "vm" })],
};
const withExtensions = (extensions: string[]): Settings => ({
  ...old,
  sites: { ...old.sites, home: { ...old.sites.home, extensions } },
});
const withInstaller = (image: string): Settings => ({
  ...old,
  talosPatches: { vm: [{ machine: { install: { image } } }] },
});
const extensions = ["siderolabs/qemu-guest-agent", "siderolabs/iscsi-tools"];
const ownId = "a".repeat(64);
const ownInstaller = (tag: string): Settings =>
  withInstaller(`factory.talos.dev/nocloud-installer/${ownId}:${tag}`);

/** The steps for a cluster whose nodes have booted the schematics of `old`. */
async function stepsFor(
  wanted: Settings,
  target: UpgradeTarget = { talosVersion: runs },
): Promise<readonly UpgradeStep[]> {
  const nodes = old.nodes.map((node) => ({
    metadata: {
      name: node.name,
      annotations: { [schematicAnnotation]: nodeSchematic(old, node).id },
    },
    status: { nodeInfo: { osImage: `Talos (${runs})` } },
  }));
  const cluster = { list: (path: string) => Promise.resolve(path.endsWith("/nodes") ? nodes : []) };
  const stack = { settings: wanted, nodes: wanted.nodes, cluster } as unknown as NodeContext;
  return stepsTo(target, await runningVersions(stack));
}

it.each([
  ["an added extension", withExtensions(extensions), schematic(extensions).id],
  ["a removed extension", withExtensions([]), schematic([]).id],
  ["the schematic of a patched installer", ownInstaller(runs), ownId],
])("installs %s with the same Talos version", async (_, wanted, id) => {
  expect(await stepsFor(wanted)).toMatchObject([
    { part: "talos", node: "vm", from: runs, to: runs, schematic: { to: id } },
  ]);
});

it("keeps the running version if the stack file names none", async () => {
  expect(await stepsFor(withExtensions([]), {})).toMatchObject([{ node: "vm", to: runs }]);
});

it("installs a new version and a new schematic in one step", async () => {
  const wanted = withExtensions([]);
  const text = planText(wanted, await stepsFor(wanted, { talosVersion: "v1.13.9" }), []);
  expect(text.match(/v1\.13\.8 to .*?(?= +\d+ min)/g)).toEqual([
    "v1.13.8 to v1.13.9, schematic ce4c980550dd to 376567988ad3",
    "v1.13.8 to v1.13.9",
  ]);
});

it.each([
  ["unchanged extensions", old],
  ["an installer that is not from an Image Factory", withInstaller("example.net/installer:own")],
])("plans nothing for %s", async (_, wanted) => {
  expect(await stepsFor(wanted)).toEqual([]);
});

it("refuses a patched installer with another version", async () => {
  const steps = await stepsFor(ownInstaller(runs));
  expect(installerRefusals(ownInstaller(runs), steps)).toEqual([]);
  expect(installerRefusals(ownInstaller("v1.13.2"), steps)).toEqual([
    expect.stringContaining("machine.install.image: expected the tag v1.13.8"),
  ]);
});

it("continues an interrupted step only with its schematic", async () => {
  const [step] = await stepsFor(withExtensions([]));
  const progress = { target: {}, settingsHash: "", snapshot: "", step };
  expect(changedSchematicRefusals(progress, withExtensions([]), "hybrid upgrade")).toEqual([]);
  expect(changedSchematicRefusals(progress, old, "hybrid upgrade")).toEqual([
    expect.stringContaining("hybrid upgrade --abandon"),
  ]);
});

it.each([
  ["v1.13.9", false],
  ["v1.14.6", true],
])(
  "announces for Talos %s that only the etcd snapshot leads back: %s",
  async (talosVersion, warns) => {
    const wanted = withExtensions([]);
    const text = planText(wanted, await stepsFor(wanted, { talosVersion }), []);
    expect(text.includes("the only way back is the etcd")).toBe(warns);
  },
);

it("names the home nodes that first boot with NTS, unless a patch names their time server", async () => {
  const planFor = async (wanted: Settings, talosVersion: string): Promise<string> =>
    planText(wanted, await stepsFor(wanted, { talosVersion }), []);
  const atHome = old.nodes.filter(({ site }) => site === "home").map(({ name }) => name);
  expect(await planFor(old, "v1.14.6")).toContain(`hang at their reboot: ${atHome.join(", ")}\n`);
  expect(await planFor(old, "v1.13.9")).not.toContain("NTP");
  const server = {
    apiVersion: "v1alpha1",
    kind: "TimeSyncConfig",
    ntp: { servers: ["ntp.example.net"] },
  };
  const patched = { ...old, talosPatches: { all: [server] } };
  expect(await planFor(patched, "v1.14.6")).not.toContain("NTP");
});
