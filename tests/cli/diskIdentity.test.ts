import { isHandleOf, volumeNameOfDisk } from "../../cli/stack/vendors/diskIdentity";

const volume = "pvc-0a1b2c3d-0000-4000-8000-123456789abc";
const name = `vm-9999-${volume}`;
const disk = { volid: `local-zfs:${name}`, host: "atlas", isShared: false };
const file = { ...disk, volid: `local:9999/${name}.raw` };

test.each([
  ["its own place", `home/atlas/local-zfs/${name}`, disk, true],
  ["another datastore", `home/atlas/backup/${name}`, disk, false],
  ["a datastore whose name ends alike", `home/atlas/old-local-zfs/${name}`, disk, false],
  ["another host", `home/boreas/local-zfs/${name}`, disk, false],
  ["a longer name", `home/atlas/local-zfs/${name}-old`, disk, false],
  ["a shared datastore", `home//local-zfs/${name}`, { ...disk, isShared: true }, true],
  [
    "another host that shares it",
    `home/boreas/local-zfs/${name}`,
    { ...disk, isShared: true },
    true,
  ],
  ["a replica that the driver keeps", `home//local-zfs/${name}`, disk, true],
  ["a file", `home/atlas/local/9999/${name}.raw`, file, true],
  ["a file of another format", `home/atlas/local/9999/${name}.qcow2`, file, false],
  ["no handle", "", disk, false],
  ["a handle of Hetzner", "12", disk, false],
  ["the ID of a Hetzner volume", "12", { id: 12 }, true],
  ["another ID", "123", { id: 12 }, false],
])("compares a handle with a disk: %s", (_case, handle, candidate, isSame) => {
  expect(isHandleOf(handle, candidate)).toBe(isSame);
});

test.each([
  [disk, volume],
  [file, volume],
  [{ volid: `lvm:${name}.qcow2` }, volume],
  [{ volid: `backup:vm-100-${volume}` }, volume],
  [{ name: volume }, volume],
  [{ volid: `local-zfs:${name}-old` }, undefined],
  [{ volid: `local:9999/${name}.old.raw` }, undefined],
  [{ volid: `local-zfs:vm-9999-copy-${volume}` }, undefined],
  [{ volid: "local-zfs:vm-9999-pvc-photos" }, undefined],
  [{ volid: "local-zfs:vm-200-disk-0" }, undefined],
  [{ name: `${volume}-old` }, undefined],
])("finds the PersistentVolume that %j is named after", (candidate, expected) => {
  expect(volumeNameOfDisk(candidate)).toBe(expected);
});
