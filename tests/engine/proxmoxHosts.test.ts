import type { Settings } from "../../config/sections/settings";
import { ProxmoxCluster } from "../../simulation/proxmox/cluster";
import { loseHost, restoreHost } from "../../simulation/proxmox/haManager";
import { setUpProxmox } from "../../simulation/proxmox/hostsOfStack";
import { migrateVm } from "../../simulation/proxmox/migration";
import { EngineProject } from "../support/engine";
import { homeNode, settings } from "../support/settings";

/* VMs that move between hosts, on the real engine. The tests continue one stack. */

const stack = (ha: boolean, cores = 8, hosts = ["atlas", "borealis", "castor"]): Settings =>
  settings({
    sites: { home: { proxmox: { ha, diskDatastore: "ceph", volumeDatastore: "ceph" } } },
    nodes: hosts.map((host, index) =>
      homeNode({ name: `vm-${index}`, vmId: 100 + index, host, cores, localPathGiB: 0 }),
    ),
  });

let project: EngineProject;
let cluster: ProxmoxCluster;

async function pulumi(given: Settings, ...args: readonly string[]): Promise<string> {
  const variables = { FIXTURE_SETTINGS: JSON.stringify(given) };
  const { code, stdout, stderr } = await project.pulumi([...args, "--stack", "test"], variables);
  return code === 0 ? "succeeded" : stdout + stderr;
}
const up = (given: Settings, ...args: readonly string[]): Promise<string> =>
  pulumi(given, "up", "--yes", "--skip-preview", ...args);

/** Each VM as `<id>#<generation> <host> <cores>`. */
const vms = (): readonly string[] =>
  cluster
    .all("vm")
    .map(({ vmId, generation, node, config }) => `${vmId}#${generation} ${node} ${config.cores}`)
    .toSorted();
const rules = (): readonly string[] =>
  cluster
    .all("haRule")
    .map(({ resources, nodes }) => `${resources.join()} ${Object.keys(nodes).join()}`)
    .toSorted();

beforeAll(async () => {
  project = EngineProject.ofFixture("proxmoxHosts");
  cluster = new ProxmoxCluster(project.world);
  setUpProxmox(project.world, stack(true));
  project.createStack("test");
  expect(await up(stack(false))).toBe("succeeded");
});
afterAll(() => {
  project.dispose();
});

it("updates a VM that was migrated by hand in a run with a refresh", async () => {
  migrateVm(cluster, 100, "castor");
  expect(await up(stack(false, 4), "--refresh")).toBe("succeeded");
  expect(vms()).toEqual(["100#1 castor 4", "101#1 borealis 4", "102#1 castor 4"]);
});

it("returns a VM to its host when HA is switched on", async () => {
  expect(await up(stack(true, 4))).toBe("succeeded");
  expect(vms()).toEqual(["100#1 atlas 4", "101#1 borealis 4", "102#1 castor 4"]);
  expect(rules()).toEqual(["vm:100 atlas", "vm:101 borealis", "vm:102 castor"]);
  expect(cluster.objects("haResource").get("vm:100")?.attempts).toEqual({
    maxRestart: 3,
    maxRelocate: 2,
  });
});

it("refuses to update a VM that HA has moved, until the command of the message has run", async () => {
  loseHost(project.world, "borealis");
  const refusal = await pulumi(stack(true, 6), "preview");
  // Both have moved since the last refresh, and the first refusal ends the preview.
  expect(refusal).toMatch(
    /(vm-[01]): not changed, because the VM has moved .* Fix: pulumi refresh --stack test --yes --target '\*\*:VmLegacy::\1'/,
  );
  const targets = ["vm-0", "vm-1"].flatMap((name) => ["--target", `**:VmLegacy::${name}`]);
  const refresh = ["refresh", "--yes", "--skip-preview", ...targets];
  expect(await pulumi(stack(true, 6), ...refresh)).toBe("succeeded");
  expect(await up(stack(true, 6))).toBe("succeeded");
  expect(vms()).toEqual(["100#1 atlas 6", "101#1 atlas 6", "102#1 castor 6"]);
});

it("keeps HA for a replaced VM, and deletes the moved VM of a lost host", async () => {
  restoreHost(project.world, "borealis");
  loseHost(project.world, "castor");
  const smaller = stack(true, 6, ["atlas", "borealis"]);
  expect(await up(smaller, "--refresh", "--replace", "**:VmLegacy::vm-1")).toBe("succeeded");
  expect(vms()).toEqual(["100#1 atlas 6", "101#2 borealis 6"]);
  expect(rules()).toEqual(["vm:100 atlas", "vm:101 borealis"]);
});
