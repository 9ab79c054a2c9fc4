import { diskSelector } from "../../../config/sections/machine";
import { isOwnMachine, isVm, type Vendor, vendorOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { etcdBackupNamespace, etcdBackupRole } from "../../shared/uploads/etcdBackup";
import {
  extensionsOf,
  gvisorExtension,
  installerImage,
  nodeSchematic,
  type Platform,
} from "./schematic";
import {
  gpuLabelKey,
  gpuOperatorLabels,
  hasGpu,
  nodeLabels,
  topology,
} from "../../../config/model/nodes/labels";

interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: "NoSchedule";
}

/** The fields below `machine` of the v1alpha1 document that this program sets. */
export interface MachinePatch {
  readonly machine: {
    readonly install: {
      readonly disk: string;
      readonly diskSelector?: Readonly<Partial<Record<"wwid" | "serial", string>>>;
      readonly image: string;
      readonly grubUseUKICmdline: true;
    };
    readonly nodeLabels: Readonly<Record<string, string>>;
    readonly kubelet?: {
      readonly extraArgs?: Readonly<Record<"provider-id", string>>;
      readonly extraConfig?: { readonly registerWithTaints: readonly Taint[] };
    };
    readonly kernel?: { readonly modules: readonly { readonly name: string }[] };
    readonly sysctls?: Readonly<Record<string, string>>;
    readonly features: {
      readonly kubePrism: { readonly enabled: true; readonly port: number };
      readonly kubernetesTalosAPIAccess?: {
        readonly enabled: true;
        readonly allowedRoles: readonly string[];
        readonly allowedKubernetesNamespaces: readonly string[];
      };
    };
  };
}

export const kubePrismPort = 7445;

const platforms: Readonly<Record<Vendor, Platform>> = {
  hetzner: "hcloud",
  proxmox: "nocloud",
  nobody: "metal",
};
const gpuModules = ["nvidia", "nvidia_uvm", "nvidia_drm", "nvidia_modeset"];
/** gVisor needs user namespaces, of which Talos allows none. The limit is that of the extension's documentation. */
const gvisorSysctls = { "user.max_user_namespaces": "11255" };

function kubelet(node: NodeSettings, sites: Settings["sites"]): MachinePatch["machine"]["kubelet"] {
  if (!isVm(node)) return undefined;
  const providerId = `proxmox://${topology(node, sites).region}/${node.vmId}`;
  return {
    // The Proxmox CSI driver identifies the VM by it.
    extraArgs: { "provider-id": providerId },
    // A worker can only taint itself when it registers.
    ...(hasGpu(node) && {
      extraConfig: {
        registerWithTaints: [{ key: gpuLabelKey, value: "true", effect: "NoSchedule" as const }],
      },
    }),
  };
}

/** The selector wins over `disk`. That replaces `/dev/sda` of the generated config, which a lost selector would erase. */
function installDisk(
  node: NodeSettings,
): Pick<MachinePatch["machine"]["install"], "disk" | "diskSelector"> {
  if (!isOwnMachine(node)) return { disk: "/dev/sda" };
  const [key, value] = diskSelector(node.machine.disk);
  return { disk: "/dev/disk/by-id/none", diskSelector: { [key]: value } };
}

/** Installation, labels and features of a node. */
export function machinePatch(settings: Settings, node: NodeSettings): MachinePatch {
  const { cluster, sites } = settings;
  const image = installerImage(
    platforms[vendorOf(node)],
    nodeSchematic(settings, node).id,
    cluster.talosVersion,
  );
  const kubeletPatch = kubelet(node, sites);
  const extensions = extensionsOf(settings, node);
  const hasOperator = hasGpu(node) && settings.inference.gpuStack === "gpu-operator";
  const modules = [
    ...(hasGpu(node) ? gpuModules : []),
    // The service of the extension waits for /dev/zfs. Without the module, the boot times out and the node reboots.
    ...(extensions.includes("siderolabs/zfs") ? ["zfs"] : []),
  ];
  const sysctls = {
    ...(extensions.includes(gvisorExtension) && gvisorSysctls),
    // Talos sets it as soon as it has the machine config, so before the reboot of the installation.
    ...(isOwnMachine(node) &&
      node.machine.kexec === false && { "kernel.kexec_load_disabled": "1" }),
  };
  return {
    machine: {
      // Servers and VMs boot a disk image, and use this image for upgrades only. `grubUseUKICmdline` takes the
      // kernel command line from the image; without it, BIOS machines keep the old platform.
      install: { ...installDisk(node), image, grubUseUKICmdline: true },
      nodeLabels: {
        ...nodeLabels(node, sites),
        ...(hasOperator && gpuOperatorLabels(cluster.talosVersion)),
      },
      ...(kubeletPatch && { kubelet: kubeletPatch }),
      ...(modules.length > 0 && { kernel: { modules: modules.map((name) => ({ name })) } }),
      ...(Object.keys(sysctls).length > 0 && { sysctls }),
      features: {
        kubePrism: { enabled: true, port: kubePrismPort },
        ...(node.role === "controlplane" && {
          kubernetesTalosAPIAccess: {
            enabled: true,
            allowedRoles: [etcdBackupRole],
            allowedKubernetesNamespaces: [etcdBackupNamespace],
          },
        }),
      },
    },
  };
}
