import { datastoresByClass } from "../../config/model/storage/volumeClasses";
import type { Settings } from "../../config/sections/settings";

/* The record of a `hybrid destroy` that 0.4.0 to 0.7.0 have started. Its claims have no StorageClass. */

/** The Proxmox datastores on which the disk of such a claim can be. */
export const datastoresWithoutClass = (settings: Settings): readonly (string | undefined)[] =>
  Object.values(datastoresByClass(settings.sites.home.proxmox));
