import { disksOfLiveCluster, disksOfNewCluster } from "../../../cli/commands/restore/disks";
import type { Views } from "../../../cli/commands/restore/vendors";
import type { JsonObject } from "../../../config/base/json";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { viewsWithout } from "./recorded";

const volumeName = "pvc-11111111-2222-4333-8444-555555555555";
const claim = (storageClassName: string, name = volumeName): JsonObject => ({
  metadata: { namespace: "wiki", name: "data" },
  spec: { storageClassName, volumeName: name },
});
const empty = viewsWithout();
const withDisk = (volid: string, isShared = false): Views => ({
  ...empty,
  home: { ...empty.home, disks: [{ volid, isShared, host: "pve", size: 2 ** 30 }] },
});

describe("the disks of a new cluster", () => {
  it.each([
    [`zfs:vm-9999-${volumeName}`, false, `home/pve/zfs/vm-9999-${volumeName}`],
    [`nas:9999/vm-9999-${volumeName}.raw`, true, `home//nas/9999/vm-9999-${volumeName}.raw`],
  ])("binds %s", (volid, isShared, volumeHandle) => {
    const fates = disksOfNewCluster([claim("proxmox")], withDisk(volid, isShared));
    const spec = {
      csi: { volumeHandle },
      persistentVolumeReclaimPolicy: "Retain",
      claimRef: { namespace: "wiki", name: "data" },
    };
    expect(fates).toMatchObject({ lostClaims: [], volumes: [{ spec }] });
    expect(JSON.stringify(fates).includes("/zone")).toBe(!isShared);
  });

  it("binds a Hetzner volume by its ID", () => {
    const volumes = [{ id: 7, name: volumeName, size: 10, location: { name: "hel1" } }];
    expect(
      disksOfNewCluster([claim("hcloud-volumes")], { ...empty, vps: { ...empty.vps, volumes } })
        .volumes,
    ).toMatchObject([{ spec: { capacity: { storage: "10Gi" }, csi: { volumeHandle: "7" } } }]);
  });

  it.each([
    ["local-path", volumeName, ["wiki/data"]],
    ["proxmox-fast", volumeName, ["wiki/data"]],
    [sharedStorageClass, "wiki-media", []],
  ])("judges a claim of the class '%s' without a disk", (storageClass, name, lost) => {
    expect(disksOfNewCluster([claim(storageClass, name)], empty).lostClaims).toEqual(lost);
  });

  it("doubts a loss while a host is offline", () => {
    const views = { ...empty, home: { ...empty.home, unlisted: ["the host b"] } };
    expect(disksOfNewCluster([claim("proxmox")], views).doubts).toEqual([
      expect.stringContaining("the host b"),
    ]);
  });
});

describe("the disks of a running cluster", () => {
  const csi = { driver: "csi.proxmox.sinextra.dev", volumeHandle: "home/pve/zfs/vm-100-disk-1" };
  const onNode = (name: string): JsonObject => ({
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [name] }] },
        ],
      },
    },
  });

  it("doubts the disks of a vendor that has stopped answering", () => {
    expect(disksOfLiveCluster([], [], { silence: { home: "timeout" } }, []).doubts).toEqual([
      expect.stringContaining("home: its disks are unknown: timeout"),
    ]);
  });

  it.each<[string, boolean, JsonObject, Views]>([
    ["a disk that only its handle names", false, { csi }, withDisk("zfs:vm-100-disk-1")],
    ["a disk that the vendor lacks", true, { csi }, empty],
    ["a disk of a silent vendor", false, { csi }, { silence: {} }],
    ["a directory of a lost node", true, onNode("lost"), empty],
    ["a directory of another node", false, onNode("other"), empty],
    ["NFS", false, { nfs: {} }, empty],
  ])("%s is lost: %s", (_, isLost, spec, views) => {
    const { lostClaims } = disksOfLiveCluster(
      [claim("any")],
      [{ metadata: { name: volumeName }, spec }],
      views,
      ["lost"],
    );
    expect(lostClaims).toEqual(isLost ? ["wiki/data"] : []);
  });
});
