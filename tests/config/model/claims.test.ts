import { datastoreOfClass } from "../../../platform/settings/claims";
import { settingsWith } from "../../support/plannedFeatures";

describe("the datastore of a StorageClass", () => {
  const proxmox = { volumeDatastore: "local-zfs", moreVolumeDatastores: { fast: "nvme" } };
  const settings = settingsWith({}, { sites: { home: { proxmox } } });

  it.each([
    ["proxmox", "local-zfs"],
    ["proxmox-fast", "nvme"],
  ])("is that of the stack file for %s", (storageClass, datastore) => {
    expect(datastoreOfClass(settings, storageClass)).toBe(datastore);
  });

  it.each(["fast", "proxmox-slow", "local-path", "constructor"])(
    "is unknown for %s, which the stack file does not create at Proxmox",
    (storageClass) => {
      expect(datastoreOfClass(settings, storageClass)).toBeUndefined();
    },
  );
});
