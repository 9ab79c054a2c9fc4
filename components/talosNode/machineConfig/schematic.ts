import { createHash } from "node:crypto";
import { stringify } from "yaml";
import type { HomeNodeSettings, NodeSettings, Settings } from "../../../config/sections/settings";
import { guestAgent } from "../../../config/model/nodes/talosExtensions";

/** The Image Factory's description of a Talos image with system extensions. */
export interface Schematic {
  /** YAML in the factory's canonical form. */
  readonly document: string;
  /** SHA-256 of the document in hexadecimal, as the factory computes it. */
  readonly id: string;
}

/** Platform of a Talos image, which sets the source of the machine's metadata. */
export type Platform = "hcloud" | "nocloud" | "metal";

type DriverBranch = NonNullable<HomeNodeSettings["gpu"]>["driverBranch"];

const factoryHost = "factory.talos.dev";
/** Hetzner limits label values to 63 characters; an id has 64. */
const labelledIdLength = 32;

/** The schematic with these system extensions, in any order. */
export function schematic(extensions: readonly string[]): Schematic {
  const officialExtensions = [...new Set(extensions)].sort();
  const customization =
    officialExtensions.length === 0 ? {} : { systemExtensions: { officialExtensions } };
  const document = stringify({ customization }, { indent: 4, indentSeq: true, lineWidth: 0 });
  return { document, id: createHash("sha256").update(document).digest("hex") };
}

/** NVIDIA's open kernel modules and container toolkit. Both must have the same branch. */
export function nvidiaExtensions(branch: DriverBranch): readonly string[] {
  return [
    `siderolabs/nvidia-open-gpu-kernel-modules-${branch}`,
    `siderolabs/nvidia-container-toolkit-${branch}`,
  ];
}

export const gvisorExtension = "siderolabs/gvisor";

/** The system extensions of a node, or of all VPS. */
export function extensionsOf(settings: Settings, node: NodeSettings | "vps"): readonly string[] {
  if (node === "vps" || node.site === "vps") return settings.sites.vps.extensions;
  if (node.machine !== undefined) {
    const ofSite = settings.sites.home.extensions.filter((name) => name !== guestAgent);
    return [...ofSite, ...node.machine.extensions];
  }
  const gpu = node.gpu === undefined ? [] : nvidiaExtensions(node.gpu.driverBranch);
  return [...settings.sites.home.extensions, ...gpu, ...(node.extensions ?? [])];
}

/** The schematic of a node, or of all VPS. */
export function nodeSchematic(settings: Settings, node: NodeSettings | "vps"): Schematic {
  return schematic(extensionsOf(settings, node));
}

/** Key of a node's image; nodes with the same key boot the same image. */
export function imageKind(node: NodeSettings): string {
  if (node.site === "vps") return "vps";
  if (node.machine !== undefined) return `machine-${node.name}`;
  return `${node.gpu === undefined ? "home" : `gpu-${node.gpu.driverBranch}`}${ownImage(node)}`;
}

/** Ends the names of the image of a VM with extensions of its own; otherwise empty. */
export const ownImage = ({ name, extensions = [] }: HomeNodeSettings): string =>
  extensions.length === 0 ? "" : `-vm-${name}`;

/**
 * The installer image of a platform. The generic `installer` changes the platform to `metal` at the
 * first upgrade, and the node loses its metadata and static address.
 */
export function installerImage(platform: Platform, schematicId: string, version: string): string {
  return `${factoryHost}/${platform}-installer/${schematicId}:${version}`;
}

const diskFormats: Readonly<Record<Platform, string>> = {
  hcloud: "raw.xz",
  nocloud: "qcow2",
  metal: "iso",
};

/** URL of a platform's disk image, or of the ISO for `metal`. */
export function diskImageUrl(platform: Platform, schematicId: string, version: string): string {
  return `https://${factoryHost}/image/${schematicId}/${version}/${platform}-amd64.${diskFormats[platform]}`;
}

/** Labels of the Hetzner snapshot with this Talos version and schematic. */
export function snapshotLabels(
  version: string,
  schematicId: string,
): Readonly<Record<string, string>> {
  return { os: "talos", version, schematic: schematicId.slice(0, labelledIdLength) };
}

/** Label selector for that snapshot. */
export function snapshotSelector(version: string, schematicId: string): string {
  return Object.entries(snapshotLabels(version, schematicId))
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
}
