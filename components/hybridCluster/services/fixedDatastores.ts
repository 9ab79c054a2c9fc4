import * as pulumi from "@pulumi/pulumi";
import { printedChange } from "../../../config/problems/printedFix";
import { formatValue } from "../../../config/problems/problem";
import { proxmoxStorageClass } from "../../../config/model/storage/volumeClasses";
import { resourceHook } from "../../shared/run/hooks";
import { keyName } from "../../../config/problems/wording";

/** Datastores by StorageClass, from the inputs of the Proxmox CSI driver's release. */
function datastoresIn(inputs: unknown): ReadonlyMap<string, string> {
  const { values } = (inputs ?? {}) as {
    values?: { storageClass?: readonly { name?: string; storage?: string }[] };
  };
  return new Map(
    (values?.storageClass ?? []).flatMap(({ name, storage }) =>
      name === undefined || storage === undefined ? [] : [[name, storage] as const],
    ),
  );
}

const proxmox = "sites.home.proxmox";

/** The error for a StorageClass whose datastore changes; undefined if there is none. */
export function datastoreChangeError(
  before: unknown,
  after: unknown,
  stack?: string,
): string | undefined {
  const newDatastores = datastoresIn(after);
  for (const [name, datastore] of datastoresIn(before)) {
    const wanted = newDatastores.get(name);
    if (wanted === undefined || wanted === datastore) continue;
    const isFirst = name === proxmoxStorageClass;
    const key = name.slice(proxmoxStorageClass.length + 1);
    const path = isFirst ? `${proxmox}.volumeDatastore` : `${proxmox}.moreVolumeDatastores.${key}`;
    const more = `${proxmox}.moreVolumeDatastores.${wanted.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-")}`;
    return (
      `${keyName(path)}: the StorageClass '${name}' exists and keeps the datastore ${formatValue(datastore)}, got ${formatValue(wanted)}. ` +
      `Fix: ${printedChange({ path, value: datastore }, stack)}, and for a further StorageClass ${printedChange({ path: more, value: wanted }, stack)}`
    );
  }
  return undefined;
}

/**
 * Rejects a different datastore for an existing StorageClass, also in a preview. The parameters of a
 * StorageClass are immutable, so the update would fail.
 */
export const rejectDatastoreChange = (name: string): pulumi.ResourceHookBinding => ({
  beforeUpdate: [
    resourceHook(
      `${name}-keep-datastores`,
      ({ oldInputs, newInputs }) => {
        const message = datastoreChangeError(oldInputs, newInputs, pulumi.getStack());
        if (message !== undefined) throw new Error(message);
      },
      { onDryRun: true },
    ),
  ],
});
