import { schematic, snapshotLabels } from "../../../components/talosNode/machineConfig/schematic";
import { withDefaultTalos } from "../../../config/model/nodes/defaultTalos";
import { settingsSchema } from "../../../platform/settings/schema";
import { sharedStackFile } from "../../../platform/stackFile/stackText";
import { validParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import { addSnapshot } from "../../../simulation/hetzner/catalogue";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import type { Store } from "../../../simulation/store";

/**
 * Gives the simulated Hetzner the Talos snapshot of a stack file, as its owner would create it. A stack file without
 * a version keeps the deployed one, so it also gets its extensions in the versions of the earlier snapshots.
 */
export function provideSnapshot(world: Store, stackFile: string): void {
  const { sections } = sharedStackFile(stackFile);
  const { cluster, nodes, sites } = validParts(settingsSchema, withDefaultTalos(sections));
  const { extensions = [], image } = sites?.vps ?? {};
  if (!nodes?.some((node) => node?.site === "vps") || image?.source !== "snapshot" || image.id)
    return;
  const cloud = new HetznerCloud(world);
  const earlier = valueAt(sections, "cluster", "talosVersion") ? [] : cloud.all("image");
  const { id } = schematic(extensions.filter((name) => name !== undefined));
  for (const version of [cluster?.talosVersion, ...earlier.map(({ labels }) => labels["version"])])
    if (version !== undefined) addSnapshot(cloud, snapshotLabels(version, id));
}
