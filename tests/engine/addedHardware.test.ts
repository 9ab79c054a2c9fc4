import { readPlan } from "../../cli/deploy/guard/readPlan";
import { violations } from "../../cli/deploy/guard/violations";
import { type JsonObject, objectsAt, textAt } from "../../base/json";
import { replaceVariable } from "../../config/run/replaceRun";
import type { Settings } from "../../config/sections/settings";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { setUpProxmox } from "../../simulation/proxmox/hostsOfStack";
import { getVm, updateVm } from "../../simulation/proxmox/vms";
import { EngineProject } from "../support/engine";
import { homeNode, settings } from "../support/settings";

/* Hardware that the owner adds to VMs in Proxmox, on the real engine. The tests continue one stack. */

const [gpu] = settings().nodes.flatMap((node) => (node.site === "home" ? (node.gpu ?? []) : []));
const stack = (cores: number): Settings =>
  settings({
    nodes: [
      homeNode({ name: "plain", vmId: 100, cores, localPathGiB: 0 }),
      homeNode({ name: "graphics", vmId: 101, cores, localPathGiB: 0, ...(gpu && { gpu }) }),
    ],
  });

let project: EngineProject;
let cluster: ProxmoxCluster;

async function pulumi(cores: number, args: string, more: NodeJS.ProcessEnv = {}): Promise<string> {
  const variables = { FIXTURE_SETTINGS: JSON.stringify(stack(cores)), ...more };
  const { code, stdout, stderr } = await project.pulumi(
    [...args.split(" "), "-s", "test"],
    variables,
  );
  if (code !== 0) throw new Error(stdout + stderr);
  return stdout;
}
const up = "up --yes --skip-preview";

const storedOf = (vmId: number): JsonObject => getVm(cluster, vmId).config.stored;
const added = {
  usbs: { host: "10c4:ea60" },
  virtiofs: { mapping: "photos" },
  serialDevices: { device: "socket" },
  hostpcis: { device: "hostpci1", mapping: "sound" },
  networkDevices: { bridge: "vmbr1", model: "virtio" },
};
const kinds = Object.keys(added);
/** A new VM has the default serial port of the provider. */
const counts = (vmId: number): readonly number[] =>
  kinds.map((kind) => objectsAt(storedOf(vmId), kind).length);

function addByHand(vmId: number): void {
  const { nics } = getVm(cluster, vmId).config;
  const lists = Object.entries(added).map(
    ([kind, device]) => [kind, [...objectsAt(storedOf(vmId), kind), device]] as const,
  );
  const stored = { ...storedOf(vmId), ...Object.fromEntries(lists) };
  updateVm(cluster, vmId, { stored, nics: [...nics, { bridge: "vmbr1", vlanId: null }] });
}

beforeAll(async () => {
  project = EngineProject.ofFixture("proxmoxHosts");
  cluster = new ProxmoxCluster(project.world);
  setUpProxmox(project.world, stack(4));
  project.createStack("test");
  await pulumi(4, up);
});
afterAll(() => {
  project.dispose();
});

it("names a removal in the plan guard: the preview of a refresh has only the former state", async () => {
  addByHand(100);
  addByHand(101);
  const plan = readPlan(await pulumi(4, "preview --refresh --json --show-sames"));
  const found = violations(plan, "2026-12-01").map(({ rule, name }) => `${rule} ${name}`);
  expect(found.toSorted()).toEqual(["hardware graphics", "hardware plain"]);
});

it("keeps every device in an update after a refresh", async () => {
  await expect(pulumi(6, `${up} --refresh`)).rejects.toThrow("would remove a network card");
  await pulumi(6, `${up} --refresh`);
  expect(getVm(cluster, 101).config.cores).toBe(6);
  expect([counts(100), counts(101)]).toEqual([
    [1, 1, 2, 1, 2],
    [1, 1, 2, 2, 2],
  ]);
});

it("gives a GPU that was removed by hand a free slot", async () => {
  const sound = { ...added.hostpcis, device: "hostpci0" };
  updateVm(cluster, 101, { stored: { ...storedOf(101), hostpcis: [sound] } });
  await pulumi(6, "refresh --yes --skip-preview");
  await pulumi(6, up);
  expect(storedOf(101)["hostpcis"]).toMatchObject([
    sound,
    { device: "hostpci1", mapping: "graphics-gpu" },
  ]);
});

describe("with cards that no input describes", () => {
  const [gap, card] = [{ enabled: false }, added.networkDevices];
  const cardsOf = (vmId: number): readonly JsonObject[] =>
    objectsAt(storedOf(vmId), "networkDevices");
  function setCards(vmId: number, vlanId: number | null, further: readonly JsonObject[]): void {
    const networkDevices = [...cardsOf(vmId).slice(0, 1), ...further];
    const others = further
      .filter((one) => one !== gap)
      .map((one) => ({ bridge: textAt(one, "bridge"), vlanId: null }));
    updateVm(cluster, vmId, {
      stored: { ...storedOf(vmId), networkDevices },
      nics: [{ bridge: "vmbr0", vlanId }, ...others],
    });
  }

  it("stops before it deletes a card in a slot that was empty before the refresh", async () => {
    setCards(100, 30, [gap, card]);
    await pulumi(6, "refresh --yes --skip-preview");
    setCards(100, 30, [card, card]);
    await expect(pulumi(6, `${up} --refresh`)).rejects.toThrow("would remove a network card");
  });

  const withoutBridge = { ...card, bridge: "" };

  it("keeps all cards in an update, and asks to close a gap", async () => {
    setCards(100, 30, [gap, withoutBridge]);
    await pulumi(6, "refresh --yes --skip-preview");
    expect(await pulumi(6, up)).toContain("qm set 100 --net1 virtio,link_down=1");
    expect(cardsOf(100)).toMatchObject([{ bridge: "vmbr0" }, gap, withoutBridge]);
    expect(await pulumi(6, "preview")).toContain("1 to update");
  });

  it("has no change once the gap is closed", async () => {
    setCards(100, null, [{ ...withoutBridge, disconnected: true }, withoutBridge]);
    await pulumi(6, "refresh --yes --skip-preview");
    expect(await pulumi(6, "preview --expect-no-changes")).not.toContain("qm set");
  });

  it("names a card whose model the provider rejects", async () => {
    setCards(100, null, [{ ...card, model: "ne2k_pci" }]);
    await pulumi(6, "refresh --yes --skip-preview");
    await expect(pulumi(6, "preview")).rejects.toThrow("card net1, got ne2k_pci. Fix:");
  });
});

it("creates the VM that replaces a node without them", async () => {
  await pulumi(6, `${up} --replace **:VmLegacy::plain`, { [replaceVariable]: "plain" });
  expect(counts(100)).toEqual([0, 0, 1, 0, 1]);
});
