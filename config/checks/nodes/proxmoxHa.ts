import { placeholder, settingFix } from "../../problems/fix";
import { formatValue } from "../../problems/problem";
import type { Check } from "../common/check";

/** The installer of Proxmox VE creates these on each host. */
const localDatastores: readonly string[] = ["local", "local-btrfs", "local-lvm", "local-zfs"];

/** Rejects HA with disks that are known to stay on their host. `hybrid doctor` asks Proxmox about the others. */
export const proxmoxHa: Check = ({ sites }) => {
  const { ha, diskDatastore, volumeDatastore, moreVolumeDatastores } = sites?.home?.proxmox ?? {};
  if (ha !== true) return [];
  const more = Object.entries(moreVolumeDatastores ?? {}).map(
    ([name, datastore]) => [`moreVolumeDatastores.${name}`, datastore] as const,
  );
  return [...Object.entries({ diskDatastore, volumeDatastore }), ...more].flatMap(
    ([key, datastore]) => {
      if (datastore === undefined || !localDatastores.includes(datastore)) return [];
      const path = `sites.home.proxmox.${key}`;
      const message = `expected a shared datastore with 'ha: true', got ${formatValue(datastore)}; a VM cannot start on another host without its disks`;
      return { path, message, ...settingFix(path, placeholder("shared datastore")) };
    },
  );
};
