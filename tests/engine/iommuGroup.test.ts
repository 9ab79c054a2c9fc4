import { recoveryVariable } from "../../config/run/recoveryRun";
import { replaceVariable } from "../../config/run/replaceRun";
import { restoreVariable } from "../../config/run/restoreRun";
import { Faults } from "../../simulation/faults";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { EngineProject } from "../support/engine";
import { homeNode, settings } from "../support/settings";
import { installBesideGpu, neighbour, nvmeDisk } from "../support/sharedGroups";

/* A GPU that shares its IOMMU group with a disk, under plain Pulumi. The tests continue one stack. */

const [gpu] = settings().nodes.flatMap((node) => (node.site === "home" ? (node.gpu ?? []) : []));
const up = "up --yes --skip-preview";
const shared = "graphics: the GPU 0000:01:00 shares its IOMMU group with the disk controller";

let project: EngineProject;
const vms = (): readonly unknown[] => new ProxmoxCluster(project.world).all("vm");

async function pulumi(
  args: string,
  changes: { readonly gpu?: object; readonly cores?: number } = {},
  env: NodeJS.ProcessEnv = {},
): Promise<{ readonly isOk: boolean; readonly output: string }> {
  const card = gpu && { gpu: { ...gpu, ...changes.gpu } };
  const { cores = 4 } = changes;
  const nodes = [homeNode({ name: "graphics", vmId: 101, cores, localPathGiB: 0, ...card })];
  const { code, stdout, stderr } = await project.pulumi([...args.split(" "), "-s", "test"], {
    FIXTURE_SETTINGS: JSON.stringify(settings({ nodes })),
    ...env,
  });
  return { isOk: code === 0, output: stdout + stderr };
}

const ends = (isOk: boolean, text: string): object => ({
  isOk,
  output: expect.stringContaining(text) as string,
});

beforeAll(() => {
  project = EngineProject.ofFixture("proxmoxHosts");
  installBesideGpu(project.world, nvmeDisk, neighbour("0000:05:00", "0x030000"));
  project.createStack("test");
});
afterAll(() => {
  project.dispose();
});

it.each(["preview", up])("stops '%s' before it creates the VM", async (args) => {
  expect(await pulumi(args)).toEqual(ends(false, shared));
  expect(vms()).toEqual([]);
});

it.each([
  [restoreVariable, "true"],
  [recoveryVariable, "true"],
  [replaceVariable, "graphics"],
])("only warns with %s", async (variable, value) => {
  expect(await pulumi("preview", {}, { [variable]: value })).toEqual(
    ends(true, `warning: ${shared}`),
  );
});

it("prints nothing in an offline preview of a card that the simulated host lacks", async () => {
  const { isOk, output } = await pulumi("preview", { gpu: { pciPath: "0000:09:00" } });
  expect([isOk, output.includes("IOMMU")]).toEqual([true, false]);
});

it("creates the VM with a warning if the devices cannot be read", async () => {
  const faults = new Faults(project.world);
  const fault = faults.inject({
    vendor: "proxmox",
    operation: "list_pci",
    kind: "timeout",
    times: "until removed",
  });
  expect(await pulumi(up)).toEqual(ends(true, "graphics: its IOMMU group was not checked"));
  faults.remove(fault);
  expect(vms()).toHaveLength(1);
});

it("updates the deployed VM", async () => {
  expect(await pulumi(up, { cores: 6 })).toEqual(ends(true, "1 updated"));
});

it("stops a change to another card of the group, unless the owner allows it", async () => {
  const pciPath = "0000:05:00";
  expect(await pulumi("preview", { gpu: { pciPath } })).toEqual(ends(false, "disk controller"));
  const allowed = await pulumi("preview", { gpu: { pciPath, allowSharedIommuGroup: true } });
  expect(allowed).toEqual(ends(true, "to update"));
});

it("stops a new VM whose mapping exists", async () => {
  const vm = "**:VmLegacy::graphics";
  await pulumi("state unprotect --all --yes");
  expect(await pulumi(`preview --replace ${vm}`)).toEqual(ends(false, shared));
});
