import { volumeName } from "../../../platform/apps/model/names";
import { nodeKeyName } from "../../../config/problems/workerPaths";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { vendorOf } from "../../../config/model/nodes/topology";
import { savedNameIn } from "../../../config/model/storage/sharedVolume";
import { namespace as databaseNamespace } from "../../../platform/features/postgres/databases";
import { findNamed } from "../../stack/cluster/objects";
import { type StatusContext, up } from "./context";
import type { DiskUse } from "./disks";

/* The next step for a full disk. */

/** No system disk grows. */
export function roomOnNode({ settings }: StatusContext, name: string): string {
  const index = allNodes(settings).findIndex((node) => node.name === name);
  const keys = { hetzner: "serverType", proxmox: "systemDiskGiB", nobody: "disk" };
  const key = keys[vendorOf(allNodes(settings)[index] ?? {})];
  return `stop an application with large images or 'scratch', or replace the node with a larger ${key}${index < 0 ? "" : ` in ${nodeKeyName(settings, index)}`} (docs/runbooks/nodes.md#replace-a-node)`;
}

/** The volumes of a machine share one partition. */
export const roomOnMachine =
  "delete files, or move large ones to a share on a further disk (docs/applications/data.md#a-share-on-a-machine)";

/** The volumes of Vault, Galera and PostgreSQL on a node share one partition, which does not grow. */
export const roomOnLocalPath =
  "delete no file of a database. Find what fills the partition, or replace the node with a larger localPathGiB (docs/runbooks/alerts.md#diskfillsup)";

export function roomInVolume(
  context: StatusContext,
  { namespace = "", name: claim }: DiskUse,
): string {
  const object = findNamed(context.cluster.in(namespace, "claims"), claim);
  if (namespace === databaseNamespace)
    return "delete no file of PostgreSQL, and follow docs/runbooks/postgres-disk.md";
  if (object?.spec?.storageClassName === "local-path") return roomOnLocalPath;
  if (savedNameIn(claim))
    return "delete files in the share, or move it to a larger disk (docs/applications/data.md#a-share-on-a-machine)";
  const { entry } = context;
  if (entry?.app.volumesOn !== undefined) return roomOnMachine;
  const directory = Object.keys(entry?.app.volumes ?? {}).find(
    (path) => volumeName(path) === claim,
  );
  return entry && directory
    ? `raise ${directory} in 'volumes' of hybrid:${entry.path}, then ${up(context)}`
    : "delete files, or enlarge the volume (docs/operate/everyday.md#volumes)";
}
