import type { Settings } from "../../config/schema";
import { diskImageUrl, nodeSchematic, snapshotSelector } from "../schematic";

/** The command that creates the snapshot from which new VPS boot. */
export function snapshotCommand(settings: Settings): string {
  const { cluster } = settings;
  const { id } = nodeSchematic(settings, "vps");
  return [
    "hcloud-upload-image upload --architecture x86 --compression xz",
    `--image-url ${diskImageUrl("hcloud", id, cluster.talosVersion)}`,
    `--labels ${snapshotSelector(cluster.talosVersion, id)} --description "Talos ${cluster.talosVersion}"`,
  ].join(" ");
}
