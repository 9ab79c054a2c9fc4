import { gpuNotes } from "../../../cli/commands/restore/requirements";
import { checkRequirements, stopsDeployment } from "../../../cli/deploy/up/checks";
import { checksFor } from "../../../cli/health/doctor";
import type { StackContext } from "../../../cli/stack/context";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { ExportedState } from "../../../base/pulumi/state";
import { atlas, hostsSetting, type PciDevice } from "../../../simulation/proxmox/home";
import { ownerPrivilegesSetting } from "../../../simulation/proxmox/permissions";
import { changeSetting } from "../../../simulation/settings";
import { nodesWithCards } from "../../support/cards";
import type { SettingsInput } from "../../support/settings";
import { installBesideGpu, neighbour, nvmeDisk } from "../../support/sharedGroups";
import { tokens, useWorld } from "../init/vendors";
import { checkContext, outcomes, runCheck, secrets } from "./checkContext";

const world = useWorld();
const node = "talos-pve-gpu-0";

function contextWith(card: object = {}, vms: readonly string[] = []): StackContext {
  const context = checkContext({
    origin: world().proxmox.replace(/\/$/, ""),
    settings: { nodes: nodesWithCards(card) as SettingsInput["nodes"] },
    secrets: { ...secrets, proxmoxApiToken: `hybrid@pve!pulumi=${tokens.proxmox}` },
  });
  context.settings.sites.home.proxmox.insecure = true;
  const type = resourceType.homeVm;
  const resources = vms.map((name) => ({ type, urn: `urn:pulumi:prod::hybrid::${type}::${name}` }));
  const state = { deployment: { resources } } as unknown as ExportedState;
  context.state.overview = () => Promise.resolve(state);
  return context;
}

/** The checks of `hybrid up`, without those of other subjects. */
function beforeDeployment(context: StackContext): ReturnType<typeof checkRequirements> {
  const others = checksFor(context.settings)
    .map(({ name }) => name)
    .filter((name) => !["hosts", "iommu"].includes(name));
  return checkRequirements(context, others, new AbortController().signal);
}

it.each<[string, string, readonly PciDevice[]]>([
  ["only its sound function", "ok", []],
  ["a bridge", "ok", [neighbour("0000:00:01", "0x060400")]],
  ["no disk, which is in another group", "ok", [{ ...nvmeDisk, iommuGroup: 1 }]],
  ["an NVMe disk", "problem", [nvmeDisk]],
  ["a chipset's USB and SATA", "problem", [neighbour("0000:03:00", "0x0c0330", "0x010601")]],
  ["a network card", "problem", [neighbour("0000:04:00", "0x020000")]],
  ["a USB controller", "warning", [neighbour("0000:03:00", "0x0c0330")]],
])("a new GPU whose group has %s: %s", async (_group, outcome, devices) => {
  installBesideGpu(world().store, ...devices);
  expect(outcomes(await runCheck(contextWith(), "iommu"))).toEqual([`${outcome} ${node}`]);
});

it("accepts the card's own USB function, also if the address names one function", async () => {
  const card = neighbour("0000:01:00", "0x030000", "0x040300", "0x0c0330");
  changeSetting(world().store, hostsSetting, [{ ...atlas, pciDevices: [card] }]);
  const context = contextWith({ pciPath: "0000:01:00.0" });
  expect(outcomes(await runCheck(context, "iommu"))).toEqual([`ok ${node}`]);
});

it.each<[string, readonly PciDevice[], string]>([
  ["a missing card", [nvmeDisk], "atlas lists no PCI device at 0000:01:00"],
  [
    "a host without an IOMMU",
    [...atlas.pciDevices, nvmeDisk].map((device) => ({ ...device, iommuGroup: -1 })),
    "the GPU 0000:01:00 of atlas has no IOMMU group",
  ],
])("reports %s as unknown", async (_case, pciDevices, seen) => {
  changeSetting(world().store, hostsSetting, [{ ...atlas, pciDevices }]);
  expect(await runCheck(contextWith(), "iommu")).toMatchObject([{ outcome: "unknown", seen }]);
});

it("warns before a restore that creates the VM", async () => {
  installBesideGpu(world().store, nvmeDisk);
  expect(await gpuNotes(contextWith(), [node])).toEqual([
    expect.stringMatching(/^warning: talos-pve-gpu-0: .* the disk controller 0000:02:00\.0/),
  ]);
  expect(await gpuNotes(contextWith(), ["other"])).toEqual([]);
});

describe("hybrid up, with a disk in the group", () => {
  beforeEach(() => {
    installBesideGpu(world().store, nvmeDisk);
  });

  it("stops before a new VM, also if the stack file states another group", async () => {
    await expect(beforeDeployment(contextWith({ iommuGroup: 3 }, ["other"]))).rejects.toThrow(
      /the disk controller 0000:02:00\.0; atlas loses[^]*gpu\.allowSharedIommuGroup[^]*Nothing was deployed/,
    );
  });

  it("warns of a deployed VM", async () => {
    expect(outcomes(await beforeDeployment(contextWith({}, [node])))).toEqual([`warning ${node}`]);
  });

  it("reports nothing if the owner allows it", async () => {
    expect(await beforeDeployment(contextWith({ allowSharedIommuGroup: true }))).toEqual([]);
  });

  it("continues with a note if the token cannot list the devices", async () => {
    changeSetting(world().store, ownerPrivilegesSetting, ["VM.Audit"]);
    const findings = await runCheck(contextWith(), "iommu");
    expect(outcomes(findings)).toEqual([`unknown ${node}`]);
    expect(findings[0]?.seen).toMatch(/was not checked: .*HTTP 403/);
    expect(findings.filter(stopsDeployment)).toEqual([]);
  });
});
