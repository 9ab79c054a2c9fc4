import { valueAt } from "../../../base/values";
import { allowanceKey, subjectOfKey } from "../../model/storage/allowances";
import { hasVendor } from "../../model/nodes/topology";
import {
  hcloudStorageClass,
  machineStorageClass,
  proxmoxStorageClass,
} from "../../model/storage/volumeClasses";
import { editFix, removalFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { proxmoxOf } from "../../sections/absentKeys";
import { allowanceKeyForm } from "../../sections/hetznerVolumes";
import { sharedStorageClass } from "../../sections/sharedStorage";
import { type Check, hasValidRoles, type PartialSettings } from "../common/check";

/** The program's classes whose volumes are not at Hetzner. */
function otherClassesOf(settings: PartialSettings): readonly string[] {
  const datastores = Object.keys(valueAt(proxmoxOf(settings), "moreVolumeDatastores") ?? {});
  return [
    "local-path",
    machineStorageClass,
    sharedStorageClass,
    proxmoxStorageClass,
    ...datastores.map((name) => `${proxmoxStorageClass}-${name}`),
  ];
}

function entryProblems(key: string, settings: PartialSettings): readonly Problem[] {
  const path = `hetznerVolumes[${JSON.stringify(key)}]`;
  const { namespace, storageClass } = subjectOfKey(key);
  if (key !== allowanceKey({ namespace, storageClass })) {
    const message = `expected the namespace alone for the class ${hcloudStorageClass}, got ${formatValue(key)}`;
    return [{ path, message, ...editFix(`rename the entry to ${namespace}`) }];
  }
  if (!otherClassesOf(settings).includes(storageClass)) return [];
  const message = `expected a class of Hetzner's driver, got ${formatValue(storageClass)}, which needs no allowance`;
  return [{ path, message, ...removalFix(path) }];
}

/** Rejects an allowance for a class that is not Hetzner's, and warns of allowances without Hetzner. */
export const hetznerVolumes: Check = (settings) => {
  const keys = Object.keys(settings.hetznerVolumes ?? {}).filter((key) =>
    allowanceKeyForm.test(key),
  );
  if (keys.length === 0 || !hasValidRoles(settings)) return [];
  if (hasVendor(settings, "hetzner")) return keys.flatMap((key) => entryProblems(key, settings));
  const path = "hetznerVolumes";
  const message = "has no effect, because no node is at Hetzner";
  return [{ path, message, ...removalFix(path), isWarning: true }];
};
