import * as pulumi from "@pulumi/pulumi";
import { ClusterNode, type NodeArgs } from "../../components/talosNode";
import type { HomeNodeSettings, VpsNodeSettings } from "../../config/sections/settings";
import { record } from "../support/record";
import { homeNode, prodNodes, settings, vpsNode } from "../support/settings";

const serverType = "hcloud:index/server:Server";
const vmType = "proxmoxve:index/vmLegacy:VmLegacy";
const applyType = "talos:machine/configurationApply:ConfigurationApply";

const commonArgs = () => ({
  machineConfiguration: pulumi.secret("cluster keys"),
  clientConfiguration: pulumi.secret({
    caCertificate: "",
    clientCertificate: "",
    clientKey: "key",
  }),
  documents: ["first", "second"],
  addressDocument: (address: string) => `address ${address}`,
  configurationDependsOn: [],
  machineDependsOn: [],
});

const onVps = (
  node: VpsNodeSettings,
  machine: Partial<Extract<NodeArgs, { site: "vps" }>["machine"]> = {},
) =>
  record(
    (opts) =>
      new ClusterNode(
        node.name,
        {
          ...commonArgs(),
          site: "vps",
          node,
          machine: {
            clusterName: "hybrid",
            location: "hil",
            image: "42",
            firewallId: 7,
            placementGroupId: 8,
            ...machine,
          },
        },
        opts,
      ),
  );

/** The MAC address that Proxmox generates. */
const generatedMac = { networkDevices: [{ macAddress: "BC:24:11:00:00:01" }] };

const atHome = (node: HomeNodeSettings) =>
  record(
    (opts) =>
      new ClusterNode(
        node.name,
        {
          ...commonArgs(),
          site: "home",
          node,
          machine: {
            clusterName: "hybrid",
            home: settings().sites.home,
            imageId: "local:import/talos.qcow2",
          },
        },
        opts,
      ),
    { outputs: ({ type }) => (type === vmType ? generatedMac : {}) },
  );

const { gpu } = prodNodes.homeGpu0;
if (gpu === undefined) throw new Error("the GPU node has no GPU");

type Recording = Awaited<ReturnType<typeof record>>;
const only = (recording: Recording, type: string): Recording[number] => {
  const [found, ...more] = recording.filter((resource) => resource.type === type);
  if (found === undefined || more.length > 0) throw new Error(`expected one ${type}`);
  return found;
};

describe("a node on a VPS", () => {
  it("is created with its firewall, without user data or SSH keys", async () => {
    const { inputs } = only(await onVps(vpsNode()), serverType);
    expect(inputs["firewallIds"]).toEqual([7]);
    expect(inputs).not.toHaveProperty("userData");
    expect(inputs).not.toHaveProperty("sshKeys");
  });

  it("is not replaced by a change of image, user data or SSH keys", async () => {
    const { opts } = only(await onVps(vpsNode()), serverType);
    expect(opts.ignoreChanges).toEqual([
      "image",
      "userData",
      "sshKeys",
      'labels["hybrid.cluster/created-on"]',
    ]);
  });

  it.each([
    { role: "controlplane", isProtected: true },
    { role: "worker", isProtected: false },
  ] as const)(
    "is protected as $role without local volumes: $isProtected",
    async ({ role, isProtected }) => {
      const { inputs, opts } = only(await onVps(vpsNode({ role, localPathGiB: 0 })), serverType);
      expect([opts.protect, inputs["deleteProtection"], inputs["rebuildProtection"]]).toEqual([
        isProtected,
        isProtected,
        isProtected,
      ]);
    },
  );

  it("has the order date of the stack file as a label", async () => {
    const labelOf = async (node: VpsNodeSettings): Promise<unknown> =>
      (only(await onVps(node), serverType).inputs["labels"] as Record<string, unknown>)[
        "hybrid.cluster/ordered-on"
      ];
    expect(await labelOf(vpsNode({ orderedOn: "2026-01-03" }))).toBe("2026-01-03");
    expect(await labelOf(vpsNode())).toBeUndefined();
  });

  it("uses the existing address of the stack file", async () => {
    const recording = await onVps(prodNodes.vpsCp0);
    expect(recording.some(({ type }) => type === "hcloud:index/primaryIp:PrimaryIp")).toBe(false);
    expect(only(recording, serverType).inputs["publicNets"]).toEqual([
      { ipv4Enabled: true, ipv4: 1_000_001, ipv6Enabled: false },
    ]);
    expect(only(recording, applyType).inputs["node"]).toBe("5.78.43.147");
  });

  it("creates an address that outlives its server", async () => {
    const ip = only(await onVps(vpsNode()), "hcloud:index/primaryIp:PrimaryIp");
    expect(ip.opts.protect).toBe(true);
    expect(ip.inputs).toMatchObject({ autoDelete: false, deleteProtection: true, type: "ipv4" });
    // Hetzner returns "unassigned" until a server has the address, which would cause a diff in each preview.
    expect(ip.inputs).not.toHaveProperty("assigneeType");
  });

  it("is protected if it has local volumes", async () => {
    const { opts } = only(await onVps(vpsNode({ role: "worker", localPathGiB: 40 })), serverType);
    expect(opts.protect).toBe(true);
  });

  it("is deleted before its replacement is created", async () => {
    expect(only(await onVps(vpsNode()), serverType).opts.deleteBeforeReplace).toBe(true);
    expect(only(await atHome(homeNode()), vmType).opts.deleteBeforeReplace).toBe(true);
  });

  it("keeps its disk size with a larger server type", async () => {
    expect(only(await onVps(vpsNode()), serverType).inputs["keepDisk"]).toBe(true);
  });

  it("boots an ISO only if one is set", async () => {
    expect(only(await onVps(vpsNode()), serverType).inputs).not.toHaveProperty("iso");
    const { inputs } = only(await onVps(vpsNode(), { iso: "talos-1.13.iso" }), serverType);
    expect(inputs["iso"]).toBe("talos-1.13.iso");
  });

  it("has backups, a location and a placement group", async () => {
    const { inputs } = only(await onVps(vpsNode()), serverType);
    expect(inputs).toMatchObject({ backups: true, placementGroupId: 8, location: "hil" });
  });
});

describe("a node at home", () => {
  it("gets its address from cloud-init, without user data", async () => {
    const { inputs } = only(await atHome(homeNode()), vmType);
    expect(inputs["initialization"]).toEqual({
      datastoreId: "local-zfs",
      type: "nocloud",
      ipConfigs: [{ ipv4: { address: "10.2.2.1/16", gateway: "10.2.0.1" } }],
      dns: { servers: ["10.2.0.1"] },
    });
  });

  it("imports its disk through the API and excludes it from VM backups", async () => {
    const { inputs } = only(await atHome(homeNode()), vmType);
    expect(inputs["disks"]).toEqual([
      expect.objectContaining({ importFrom: "local:import/talos.qcow2", backup: false, size: 128 }),
    ]);
    expect(JSON.stringify(inputs["disks"])).not.toContain("fileId");
  });

  it("ignores disks of the CSI driver, and does not delete them with the VM", async () => {
    const { inputs, opts } = only(await atHome(homeNode()), vmType);
    expect(opts.ignoreChanges).toEqual(expect.arrayContaining(["disks", "nodeName", "usbs"]));
    expect(inputs["deleteUnreferencedDisksOnDestroy"]).toBe(false);
  });

  it("does not wait for the guest agent and does not restart automatically", async () => {
    const { inputs } = only(await atHome(homeNode()), vmType);
    expect(inputs["agent"]).toEqual({ enabled: true, waitForIp: { disabled: true } });
    expect(inputs["rebootAfterUpdate"]).toBe(false);
  });

  it("has the firmware, machine type and SCSI controller that Talos needs", async () => {
    const { inputs } = only(await atHome(homeNode()), vmType);
    expect(inputs).toMatchObject({
      bios: "ovmf",
      machine: "q35",
      scsiHardware: "virtio-scsi-pci",
      cpu: { cores: 8, type: "host" },
      memory: { dedicated: 16_384, floating: 0 },
    });
  });

  it("has an empty CD-ROM drive", async () => {
    const { inputs } = only(await atHome(homeNode()), vmType);
    expect(inputs["cdrom"]).toEqual({ fileId: "none" });
  });

  it("is not managed by Proxmox HA", async () => {
    const types = (await atHome(homeNode())).map(({ type }) => type);
    expect(types.filter((type) => /ha(resource|rule|group)/i.test(type))).toEqual([]);
  });

  it.each([
    { node: prodNodes.homeCp0, isProtected: true },
    { node: prodNodes.homeWorker0, isProtected: true },
    { node: homeNode({ name: "stateless", localPathGiB: 0 }), isProtected: false },
    { node: prodNodes.homeGpu0, isProtected: true },
  ])("is protected as $node.name: $isProtected", async ({ node, isProtected }) => {
    expect(only(await atHome(node), vmType).opts.protect).toBe(isProtected);
  });

  it("gets its GPU through a PCI mapping", async () => {
    const recording = await atHome(prodNodes.homeGpu0);
    expect(only(recording, "proxmoxve:hardware/mapping/pci:Pci").inputs["maps"]).toEqual([
      {
        id: "10de:2b85",
        subsystemId: "1043:8a30",
        iommuGroup: 14,
        node: "atlas",
        path: "0000:01:00",
      },
    ]);
    expect(only(recording, vmType).inputs["hostpcis"]).toEqual([
      { device: "hostpci0", mapping: "talos-pve-gpu-0-gpu", pcie: true, rombar: true },
    ]);
  });

  it("has no PCI device without a GPU in the stack file", async () => {
    const recording = await atHome(homeNode());
    expect(only(recording, vmType).inputs).not.toHaveProperty("hostpcis");
    expect(recording.map(({ type }) => type)).not.toContain("proxmoxve:hardware/mapping/pci:Pci");
  });
});

describe("the configuration of a node", () => {
  it("has the generated part as a secret and the program's patches in clear", async () => {
    const { inputs } = only(await atHome(homeNode()), applyType);
    expect(pulumi.runtime.isRpcSecret(inputs["machineConfigurationInput"])).toBe(true);
    expect(pulumi.runtime.isRpcSecret(inputs["clientConfiguration"])).toBe(true);
    expect(inputs["configPatches"]).toEqual([
      "first",
      "second",
      "address 10.2.2.1",
      "cluster:\n  controlPlane:\n    endpoint: https://10.2.2.1:6443\n",
    ]);
  });

  it("is replaced together with its machine", async () => {
    const recording = await onVps(vpsNode());
    const { opts } = only(recording, applyType);
    const urns = await Promise.all(
      (opts.replaceWith ?? []).map(
        ({ urn }) => new Promise<string>((resolve) => void urn.apply(resolve)),
      ),
    );
    expect(urns).toEqual([expect.stringMatching(/hcloud:index\/server:Server::talos-vps-cp-0$/)]);
  });

  it.each([
    { create: () => onVps(vpsNode()), identity: "talos-vps-cp-0-id" },
    { create: () => atHome(homeNode()), identity: "BC:24:11:00:00:01" },
  ])("is replaced after its machine was lost and created again: $identity", async (row) => {
    const { opts } = only(await row.create(), applyType);
    const trigger = pulumi.output(opts.replacementTrigger);
    await expect(new Promise((resolve) => void trigger.apply(resolve))).resolves.toBe(row.identity);
  });

  it.each([
    { node: prodNodes.homeWorker0, applyMode: "auto" },
    { node: prodNodes.homeGpu0, applyMode: "no_reboot" },
    {
      node: { ...prodNodes.homeGpu0, gpu: { ...gpu, allowReboot: true } },
      applyMode: "auto",
    },
  ])("is applied to $node.name with the mode '$applyMode'", async ({ node, applyMode }) => {
    expect(only(await atHome(node), applyType).inputs["applyMode"]).toBe(applyMode);
  });

  it("is absent from the component's inputs", async () => {
    const component = (await onVps(vpsNode())).find(({ custom }) => !custom);
    expect(component).toMatchObject({
      type: "hybrid:cluster:TalosNode",
      inputs: { site: "vps", role: "controlplane", hostname: "talos-vps-cp-0" },
    });
    expect(Object.keys(component?.inputs ?? {})).toHaveLength(3);
  });
});

describe("the update of a machine", () => {
  const update =
    (hook: unknown, oldOutputs: object, newInputs: object = {}) =>
    () =>
      (hook as pulumi.ResourceHook).callback({ oldOutputs, newInputs } as pulumi.ResourceHookArgs);

  it("is rejected for a server that is half-created, or would lose its address", async () => {
    const [hook] = only(await onVps(vpsNode()), serverType).opts.hooks?.beforeUpdate ?? [];
    const server = (ipv4: number): object => ({ status: "running", publicNets: [{ ipv4 }] });
    expect(update(hook, server(7), server(7))).not.toThrow();
    expect(update(hook, server(7), server(8))).toThrow("the primary IP 7, got the primary IP 8");
    expect(update(hook, { status: "running" }, server(7))).toThrow("has no primary IP");
    expect(update(hook, { ...server(7), status: null }, server(7))).toThrow("failed halfway");
  });

  it("is rejected for a VM that is half-created", async () => {
    const [, hook] = only(await atHome(homeNode()), vmType).opts.hooks?.beforeUpdate ?? [];
    expect(update(hook, { networkDevices: [{ macAddress: "BC:24:11:00:00:01" }] })).not.toThrow();
    expect(update(hook, { networkDevices: [{}] })).toThrow("failed halfway");
  });
});
