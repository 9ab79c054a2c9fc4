import { z } from "zod";
import { day, dnsLabel, extension, ipv4, proxmoxNode } from "./values/formats";
import { machineSchema } from "./machine";
import { serverTypes } from "./values/serverTypes";
import { spelt, texts } from "./values/spellings";

const commonSettings = {
  name: dnsLabel.describe("Host name, Kubernetes node name, and name of the server or VM."),
  role: z.enum(["controlplane", "worker"]).describe("Control planes vote in etcd."),
  workloads: z
    .boolean()
    .optional()
    .describe(
      "Whether a control plane also runs workloads. Default: `true` on a VPS, `false` at home.",
    ),
  localPathGiB: z
    .int()
    .min(0)
    .max(8_192)
    .default(0)
    .describe("Size of the user volume for the StorageClass `local-path`. 0: no volume."),
  diskEncryption: z
    .boolean()
    .optional()
    .describe(
      "Whether Talos encrypts the system disk, `local-path` and the volumes of a `machine`, with a key from the machine's UUID (docs/operate/operations.md#encrypted-disks). Default: `false`.",
    ),
  quorumMember: z
    .boolean()
    .optional()
    .describe(
      "Whether the node runs Vault, Galera and the shared PostgreSQL. Set it only if more nodes have a local-path volume than they need (docs/start/shapes.md).",
    ),
};

export const hetznerLocation = z.enum(["ash", "hil", "fsn1", "nbg1", "hel1", "sin"]);

const vpsNode = z.strictObject({
  ...commonSettings,
  site: z.literal("vps").describe("A server at Hetzner."),
  serverType: z
    .enum(Object.keys(serverTypes) as [keyof typeof serverTypes])
    .describe("Hetzner server type."),
  location: hetznerLocation.optional().describe("Hetzner location. Default: `sites.vps.location`."),
  backups: z
    .boolean()
    .default(true)
    .describe("Daily backups of the system disk by Hetzner, for 20 % of the server's price."),
  orderedOn: day
    .optional()
    .describe(
      "Date on which an existing server was ordered or its type last changed. It keeps the price of that date. A server that a deployment creates, replaces or gives another type has the price of that day instead. Default: the newest price.",
    ),
  primaryIpv4: z
    .strictObject({
      id: z.int().positive().describe("Id of the primary IP at Hetzner."),
      address: ipv4.describe("Address of the primary IP."),
    })
    .optional()
    .describe(
      "An existing primary IP. Switch its auto delete off, or Hetzner deletes it with the server, and its delete protection on; `hybrid doctor` checks both. Default: a new one, which is kept when the server is replaced.",
    ),
});

/** `lspci` omits the domain if all devices are in the first one. */
const pciPath = spelt(
  z
    .string()
    .regex(/^[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}(\.[0-7])?$/, "a PCI address such as '0000:01:00'"),
  texts(/^([\dA-Fa-f]{4}:)?[\dA-Fa-f]{2}:[\dA-Fa-f]{2}(\.[0-7])?$/, (text) =>
    text.toLowerCase().replace(/^..:/, "0000:$&"),
  ),
);

const pciId = (expected: string): z.ZodString =>
  spelt(
    z.string().regex(/^[0-9a-f]{4}:[0-9a-f]{4}$/, expected),
    texts(/^[\dA-Fa-f]{4}:[\dA-Fa-f]{4}$/, (text) => text.toLowerCase()),
  );

/** The RTX 5090 and 5090 D. Beside another card, their memory means that the size is unknown. */
export const defaultCard = { deviceIds: ["10de:2b85", "10de:2b87"], memoryMiB: 32_607 };

const gpu = z.strictObject({
  pciPath: pciPath.describe("PCI address of the GPU on the Proxmox host, such as `0000:01:00`."),
  deviceId: pciId("vendor and device id such as '10de:2b85'").describe(
    "Vendor and device id from `lspci -n`, such as `10de:2b85`.",
  ),
  subsystemId: pciId("subsystem vendor and device id such as '1043:8a30'").describe(
    "Subsystem vendor and device id.",
  ),
  iommuGroup: z.int().min(0).describe("IOMMU group, from `/sys/kernel/iommu_groups`."),
  memoryMiB: z
    .int()
    .min(1_024)
    .max(1_048_576)
    .default(defaultCard.memoryMiB)
    .describe(
      "GPU memory as `nvidia-smi` prints it. Set it for each card except an RTX 5090, or the preview cannot judge whether the models fit. Default: an RTX 5090.",
    ),
  driverBranch: z
    .enum(["production", "lts"])
    .default("production")
    .describe("NVIDIA driver branch. Both have open kernel modules."),
  allowReboot: z
    .boolean()
    .default(false)
    .describe(
      "Whether `hybrid upgrade` can reboot this node without `--gpu`, and Talos 1.13 for a change of its machine config. The GPU may not work after a reset.",
    ),
  allowSharedIommuGroup: z
    .boolean()
    .optional()
    .describe(
      "Whether the GPU can share its IOMMU group with other devices, which the host loses when the VM starts. Otherwise a disk controller or a network card in the group stops the creation of the VM. Default: false.",
    ),
});

const vmId = z.int().min(100).max(999_999_999);

const homeNode = z.strictObject({
  ...commonSettings,
  site: z.literal("home").describe("A VM of Proxmox, or an existing machine, in the home network."),
  address: ipv4.describe("Static address in the home network."),
  host: proxmoxNode
    .optional()
    .describe(
      "Proxmox node on which the VM is created. Also its topology zone. Default: `sites.home.proxmox.node`.",
    ),
  // The type has the key in every home node, because the code of owners reads it. Ask `isVm` first.
  vmId: vmId
    .optional()
    .describe("Id of the VM in Proxmox. Required without `machine`.") as unknown as z.ZodDefault<
    typeof vmId
  >,
  machine: machineSchema
    .optional()
    .describe(
      "An existing x86-64 machine in place of a VM. `hybrid node add` writes it (docs/start/machines.md).",
    ),
  cores: z.int().min(2).max(512).describe("Virtual CPUs of a VM, or the threads of a machine."),
  memoryMiB: z.int().min(2_048).max(4_194_304).describe("Memory. That of a VM is fully reserved."),
  systemDiskGiB: z.int().min(20).max(65_536).default(64).describe("System disk of a VM."),
  extensions: z
    .array(extension)
    .optional()
    .describe("Talos system extensions of this VM, in addition to `sites.home.extensions`."),
  gpu: gpu
    .optional()
    .describe("PCI GPU of this VM. The node runs only workloads that request the GPU."),
});

/** A node of either site. */
export const nodeSchema = z.discriminatedUnion("site", [vpsNode, homeNode]);
