import path from "node:path";
import { adoptOrphans } from "../../../../cli/deploy/recovery/orphans";
import type { PulumiCli } from "../../../../base/pulumi/cli";
import type { Settings } from "../../../../config/sections/settings";
import { disableProtections } from "../../../../simulation/hetzner/protection";
import { setOptions } from "../../../../simulation/http/proxmox/vms";
import { type ServedVendors, serveVendors } from "../../../../simulation/http/serveVendors";
import { powerEvents } from "../../../../simulation/powerLog";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { hostsSetting } from "../../../../simulation/proxmox/home";
import { hostsOfStack, setUpProxmox } from "../../../../simulation/proxmox/hostsOfStack";
import { ownerPrivilegesSetting } from "../../../../simulation/proxmox/permissions";
import { getVm } from "../../../../simulation/proxmox/vms";
import { changeSetting } from "../../../../simulation/settings";
import { EngineProject } from "../../../support/engine";
import { homeNode, settings, vpsNode } from "../../../support/settings";
import { nvmeDisk } from "../../../support/sharedGroups";
import type { Declaration } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import { leftovers } from "../../grounds/cluster/leftovers";
import { simulatedHetzner } from "../../../../lab/recover/simulatedHetzner";
import { verifiesCertificate } from "./certificate";
import { Accounts, installProviders, tokens } from "./plugins";

/* What the production example lacks: an ISO, a new primary IP, HA, a shared IOMMU group, updates, and hardware that was added by hand. */

const [gpu] = settings().nodes.flatMap((node) => (node.site === "home" ? (node.gpu ?? []) : []));

function stackOf(isChanged: boolean): Settings {
  const proxmox = { ha: true, diskDatastore: "ceph", volumeDatastore: "ceph" };
  const vm = { cores: isChanged ? 6 : 4, localPathGiB: 0 };
  return settings({
    sites: { home: { proxmox: { ...proxmox, ...(isChanged && { vlanId: 20 }) } } },
    nodes: [
      vpsNode({ name: "vps", serverType: isChanged ? "cpx41" : "cpx31", backups: !isChanged }),
      homeNode({ ...vm, name: "plain", vmId: 100 }),
      homeNode({ ...vm, name: "graphics", vmId: 101, ...(gpu && { gpu }) }),
    ],
  });
}

const addedHardware = {
  100: {
    net2: "virtio=BC:24:11:AA:00:02,bridge=vmbr0,firewall=1",
    net3: "virtio=BC:24:11:AA:00:03,firewall=0",
    usb0: "host=10c4:ea60",
  },
  101: { net1: "e1000=BC:24:11:AA:00:01,bridge=vmbr0,firewall=1", hostpci2: "mapping=sound" },
};

async function runSteps(
  context: DrillContext,
  project: EngineProject,
  vendors: ServedVendors,
): Promise<void> {
  const { world, cloud } = project;
  const cluster = new ProxmoxCluster(world);
  let isChanged = false;
  const cli = (): PulumiCli =>
    project.cli("test", {
      ...tokens,
      PROXMOX_VE_ENDPOINT: vendors.proxmox,
      PROXMOX_VE_INSECURE: "true",
      FIXTURE_SETTINGS: JSON.stringify(stackOf(isChanged)),
      FIXTURE_ISO: isChanged ? undefined : "talos",
    });
  const pulumi = async (...lines: readonly string[]): Promise<void> => {
    for (const line of lines) {
      const { code, output } = await cli().run(line.split(" "));
      context.check(`pulumi ${line}`, code === 0 || output, true);
    }
  };
  const [up, refresh] = ["up --yes --skip-preview", "refresh --yes --skip-preview"];
  const noChange = "preview --expect-no-changes --diff";
  const stops = (): readonly string[] =>
    powerEvents(world).flatMap(({ name, power }) => (power === "off" ? [name] : []));
  const optionsOf = (id: string): Readonly<Record<string, string>> =>
    getVm(cluster, Number(id)).config.options ?? {};

  await context.step("the GPU shares its IOMMU group with a disk", async () => {
    await project.pulumi(["stack", "init", "test"]);
    const hosts = hostsOfStack(stackOf(false));
    const withDisk = hosts.map((host) => ({ ...host, pciDevices: [...host.pciDevices, nvmeDisk] }));
    changeSetting(world, hostsSetting, withDisk);
    const { code, output } = await cli().run(["preview"]);
    const isNamed = output.includes("shares its IOMMU group with the disk controller 0000:02:00.0");
    context.check("the preview stops, and names the disk", (code !== 0 && isNamed) || output, true);
    // The provider's error for a token that cannot list the devices must not fail the deployment.
    changeSetting(world, ownerPrivilegesSetting, ["VM.Audit"]);
    await pulumi("preview");
  });

  await context.step("a creation", async () => {
    setUpProxmox(world, stackOf(false));
    await pulumi(up, noChange);
    context.check(
      "the ISO",
      cloud.all("server").map(({ iso }) => iso),
      ["talos"],
    );
    context.check(
      "rules of HA",
      cluster.all("haRule").map(({ id }) => id),
      ["talos-100"],
    );
  });

  await context.step("the state has lost every object", async () => {
    const [state, before] = [await cli().state(), stops()];
    const resources = state.deployment.resources.filter(
      ({ type }) => !/^(hcloud|proxmoxve):/.test(type),
    );
    await cli().importState({ ...state, deployment: { ...state.deployment, resources } });
    const { problems } = await adoptOrphans(cli(), simulatedHetzner(world));
    context.check("problems of the recovery", problems, []);
    await pulumi(up, noChange);
    context.check("machines that were stopped", stops().slice(before.length), []);
  });

  await context.step("hardware is added by hand, with a gap between network cards", async () => {
    for (const [id, sent] of Object.entries(addedHardware))
      setOptions({ cluster, sent }, "atlas", id);
    await pulumi(refresh);
  });

  await context.step("an update of each machine", async () => {
    const expected = Object.entries(addedHardware).map(
      ([id, added]) =>
        [id, { ...added, cores: "6", net0: `${optionsOf(id)["net0"] ?? ""},tag=20` }] as const,
    );
    isChanged = true;
    await pulumi(up);
    for (const [id, options] of expected) {
      const found = Object.keys(options).map((key) => optionsOf(id)[key]);
      context.check(`the options of VM ${id}`, found, Object.values(options));
    }
    context.check(
      "VMs that were stopped",
      stops().filter((name) => name !== "vps"),
      [],
    );
    context.check(
      "the server",
      cloud.all("server").map((one) => [one.serverType, one.hasBackups, one.iso, one.status]),
      [["cpx41", false, null, "running"]],
    );
  });

  await context.step("the gap is closed as the warning states", async () => {
    const { output } = await cli().run(["preview"]);
    const [, id = "", slot = "", card = ""] = /qm set (\d+) --(\w+) (\S+)'/.exec(output) ?? [];
    context.check(
      "only the gap is left",
      (id === "100" && output.includes("1 to update")) || output,
      true,
    );
    setOptions({ cluster, sent: { [slot]: card } }, "atlas", id);
    await pulumi(`${refresh} --target **:VmLegacy::plain`, noChange);
  });

  await context.step("a deletion, also of a mapping that is gone", async () => {
    cluster.objects("mapping").remove("graphics-gpu");
    const { output } = await cli().run(refresh.split(" "));
    context.check(
      "its refresh fails, as in the model",
      output.includes("mapping 'graphics-gpu' not found") || output,
      true,
    );
    disableProtections(cloud);
    await pulumi("state unprotect --all --yes", "destroy --yes --skip-preview");
    context.check("objects that are left", leftovers(world), []);
  });
}

export const providerMachines: Declaration = {
  name: "provider-machines",
  description:
    "the real providers create, recover, update and delete machines, without a cluster: each change settles, and only the verified Proxmox gets the token",
  tools: ["providers"],
  run: async (context) => {
    await verifiesCertificate(context);
    const [project, accounts] = [EngineProject.ofFixture("machines"), new Accounts()];
    const vendors = await serveVendors(project.world, accounts);
    try {
      installProviders(context, path.dirname(project.world.directory), vendors);
      await runSteps(context, project, vendors);
      context.check("requests that are not simulated", [...accounts.unknown], []);
    } finally {
      vendors.close();
      project.dispose();
    }
  },
};
