import { volumeName } from "../../../config/model/apps/names";
import { vendorOf } from "../../../config/model/nodes/topology";
import { savedNameIn } from "../../../config/model/storage/sharedVolume";
import { type StatusContext, up } from "./context";

/* The next step for a full disk. */

/** No system disk grows. */
export function roomOnNode({ settings }: StatusContext, name: string): string {
  const index = settings.nodes.findIndex((node) => node.name === name);
  const keys = { hetzner: "serverType", proxmox: "systemDiskGiB", nobody: "disk" };
  const key = keys[vendorOf(settings.nodes[index] ?? {})];
  return `stop an application with large images or 'scratch', or replace the node with a larger ${key}${index < 0 ? "" : ` in hybrid:nodes[${index}]`} (docs/runbooks/replace-nodes.md)`;
}

/** The volumes of a machine share one partition. */
export const roomOnMachine =
  "delete files, or move large ones to a share on a further disk (docs/apps.md#a-share-on-a-machine)";

export function roomInVolume(context: StatusContext, claim: string): string {
  if (savedNameIn(claim))
    return "delete files in the share, or move it to a larger disk (docs/apps.md#a-share-on-a-machine)";
  const { entry } = context;
  if (entry?.app.volumesOn !== undefined) return roomOnMachine;
  const directory = Object.keys(entry?.app.volumes ?? {}).find((one) => volumeName(one) === claim);
  return entry && directory
    ? `raise ${directory} in 'volumes' of hybrid:${entry.path}, then ${up(context)}`
    : "delete files, or enlarge the volume (docs/troubleshooting.md#volumes)";
}
