// @lazyImports
import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import * as talos from "@pulumiverse/talos";
import { printedChange } from "../../../config/problems/printedFix";
import { messageOf } from "../../../base/messageOf";
import { imageSuffix } from "../../../config/model/nodes/proxmoxHosts";
import { hasSite, hostOf } from "../../../config/model/nodes/topology";
import { refuse } from "../../../config/problems/refusal";
import { RunError } from "../../../base/pulumi/runError";
import type { HomeNodeSettings, Settings } from "../../../config/sections/settings";
import {
  diskImageUrl,
  imageKind,
  nodeSchematic,
  ownImage,
  type Schematic,
  snapshotSelector,
} from "../machineConfig/schematic";
import type { HetznerMachineArgs } from "./hetznerMachine";
import { awaitImageBuild } from "./imageBuild";
import { snapshotCommands } from "./snapshotCommands";
import { keyName } from "../../../config/problems/wording";

/** Boot images of new machines. */
export interface BootImages {
  readonly hetzner: Pick<HetznerMachineArgs, "image" | "iso" | "creationError">;
  /** Returns the Proxmox volume id of a node's disk image. */
  readonly home: (node: HomeNodeSettings) => pulumi.Input<string>;
  /** Registers the schematic of an existing machine. Its installer exists only afterwards. */
  readonly installer: (node: HomeNodeSettings) => pulumi.Resource;
}

/** Image of a server that boots the Talos ISO. The installation overwrites it. */
const placeholderImage = "debian-13";

const isoSetting = "sites.vps.image.attached";

/** Refuses the run if the look-up fails. */
async function snapshotId(settings: Settings, opts: pulumi.InvokeOptions): Promise<string> {
  const { id } = nodeSchematic(settings, "vps");
  const withSelector = snapshotSelector(settings.cluster.talosVersion, id);
  try {
    const lookup = { withSelector, withArchitecture: "x86", mostRecent: true };
    const image: { readonly id?: number } = await hcloud.getImage(lookup, opts);
    // A provider with an unknown token returns nothing in a preview.
    return image.id === undefined ? (pulumi.unknown as string) : String(image.id);
  } catch (error) {
    const missing =
      `${keyName("sites.vps.image")}: Hetzner has no Talos snapshot with these labels, got "${withSelector}". Fix: run these ` +
      `commands, with the project's token in HCLOUD_TOKEN (docs/start/getting-started.md#the-talos-snapshot):\n${snapshotCommands(settings)}`;
    const cause = messageOf(error);
    return refuse(new RunError(cause.includes("Resource (image) was not found") ? missing : cause));
  }
}

function hetznerImage(
  settings: Settings,
  opts: { readonly parent: pulumi.Resource },
): BootImages["hetzner"] {
  const { image } = settings.sites.vps;
  if (image.source === "iso" && image.attached) {
    void pulumi.log.warn(
      `${keyName(isoSetting)}: the ISO ${image.name} is attached to new VPS. An installed node that boots ` +
        `the ISO halts. Fix: after the nodes have joined, ${printedChange({ path: isoSetting, value: false })}, then 'hybrid up'.`,
      opts.parent,
    );
    return { image: placeholderImage, iso: image.name };
  }
  if (image.source === "iso") {
    return {
      image: placeholderImage,
      creationError:
        `${keyName(isoSetting)}: a new VPS needs the ISO, got false. Fix: ` +
        `${printedChange({ path: isoSetting, value: true })}, then 'hybrid up' again. Existing VPS do not change.`,
    };
  }
  if (image.id !== undefined) return { image: String(image.id) };
  return { image: pulumi.output(snapshotId(settings, opts)) };
}

/**
 * Registers the schematics with the Image Factory and creates the boot images of the sites with nodes. The
 * program computes the ids of the schematics, so a preview shows the image URLs.
 */
export function bootImages(
  name: string,
  settings: Settings,
  opts: { readonly parent: pulumi.Resource },
): BootImages {
  const { talosVersion } = settings.cluster;
  const downloads = new Map<string, proxmox.download.File>();
  const schematics = new Map<string, talos.imagefactory.Schematic>();

  const register = (kind: string, { document }: Schematic): talos.imagefactory.Schematic => {
    const schematic =
      schematics.get(kind) ??
      new talos.imagefactory.Schematic(`${name}-${kind}`, { schematic: document }, opts);
    schematics.set(kind, schematic);
    return schematic;
  };

  const download = (node: HomeNodeSettings): proxmox.download.File => {
    const kind = imageKind(node);
    const suffix = imageSuffix(settings, node);
    const imageName = `${name}-image-${kind}${suffix}`;
    const existing = downloads.get(imageName);
    if (existing !== undefined) return existing;
    const schematic = nodeSchematic(settings, node);
    const file = new proxmox.download.File(
      imageName,
      {
        nodeName: hostOf(node, settings.sites),
        datastoreId: settings.sites.home.proxmox.imageDatastore,
        contentType: "import",
        url: diskImageUrl("nocloud", schematic.id, talosVersion),
        fileName: `talos-${talosVersion}-${schematic.id.slice(0, 12)}${ownImage(node)}${suffix}.qcow2`,
        // Do not download the image again if its size at the factory changes.
        overwrite: false,
        // Adopts the file of an interrupted run. The name contains version and schematic, so it is the same image.
        overwriteUnmanaged: true,
      },
      {
        ...opts,
        dependsOn: [register(kind, schematic)],
        hooks: { onError: [awaitImageBuild(imageName)] },
      },
    );
    downloads.set(imageName, file);
    return file;
  };

  const hasVps = hasSite(settings, "vps");
  if (hasVps) register("vps", nodeSchematic(settings, "vps"));
  return {
    hetzner: hasVps ? hetznerImage(settings, opts) : { image: placeholderImage },
    home: (node) => download(node).id,
    installer: (node) => register(imageKind(node), nodeSchematic(settings, node)),
  };
}
