import {
  hetznerDisks,
  proxmoxDisks,
  unusedDisks,
} from "../../../cli/health/doctor/orphanedVolumes";
import type { JsonObject } from "../../../base/json";
import fc from "../../support/properties";
import { checkContext, outcomes, runCheck, secrets } from "./checkContext";
import { VendorStub, type World } from "./vendorStub";

const volume = (id: number, name: string, labels: Record<string, string> = {}) => ({
  id,
  name,
  size: 10,
  labels,
});
const csiVolume = (driver: string, volumeHandle: string) => ({
  spec: { csi: { driver, volumeHandle } },
});
const hetznerVolume = (handle: string) => csiVolume("csi.hetzner.cloud", handle);
const proxmoxVolume = (handle: string) => csiVolume("csi.proxmox.sinextra.dev", handle);

const disks = {
  hetzner: [
    volume(1, "pvc-bound"),
    volume(2, "pvc-orphaned", { "pvc-name": "cache", "pvc-namespace": "shop" }),
    volume(3, "renamed", { "pvc-name": "old" }),
    volume(4, "created-by-hand"),
  ],
  proxmox: [
    { volid: "local-zfs:vm-9999-pvc-bound", size: 2 ** 30 },
    { volid: "local-zfs:vm-9999-pvc-orphaned", size: 5 * 2 ** 30 },
    { volid: "local-zfs:vm-2201-disk-0", size: 2 ** 36 },
  ],
};

function orphanedVolumes({ hetzner, proxmox }: typeof disks, volumes: readonly JsonObject[]) {
  const atHome = proxmox.map((disk) => ({ ...disk, host: "atlas", isShared: false }));
  const all = [...hetznerDisks(hetzner), ...proxmoxDisks(atHome, false)];
  return unusedDisks(all, { volumes, claims: [] }).filter(({ namesake }) => !namesake);
}

const generated = "pvc-0a1b2c3d-0000-4000-8000-123456789abc";

it.each([
  [`local-zfs:vm-9999-${generated}`, `local-zfs:vm-9999-${generated}-old`],
  [`local-zfs:vm-9999-${generated}`, `nas:100/vm-100-${generated}.qcow2`],
  ["local-zfs:vm-9999-pvc-photos", "nas:9999/vm-9999-pvc-photos.raw"],
])("while %s is in use, %s is no orphan", (own, volid) => {
  const bound = [proxmoxVolume(`home/atlas/${own.replace(":", "/")}`)];
  expect(orphanedVolumes({ hetzner: [], proxmox: [{ volid, size: 1 }] }, bound)).toEqual([]);
});

it("a Hetzner volume with the name of a PersistentVolume is no orphan, although that has another ID", () => {
  const bound = [{ metadata: { name: generated }, ...hetznerVolume("1") }];
  expect(orphanedVolumes({ hetzner: [volume(2, generated)], proxmox: [] }, bound)).toEqual([]);
});

describe("a disk is orphaned", () => {
  it("if a CSI driver created it and no PersistentVolume uses it", () => {
    const bound = [hetznerVolume("1"), proxmoxVolume("home/atlas/local-zfs/vm-9999-pvc-bound")];
    expect(orphanedVolumes(disks, bound)).toMatchObject([
      {
        subject: "Hetzner volume pvc-orphaned",
        createdFor: "shop/cache",
        removal: "hcloud volume delete 2",
      },
      {
        subject: "Hetzner volume renamed",
        createdFor: "?/old",
        removal: "hcloud volume delete 3",
      },
      {
        subject: "Proxmox disk local-zfs:vm-9999-pvc-orphaned",
        size: "5 GiB",
        removal: "pvesm free local-zfs:vm-9999-pvc-orphaned",
      },
    ]);
  });

  it("after the cluster was destroyed, if a CSI driver created it", () => {
    const orphaned = orphanedVolumes(disks, []).map(({ removal }) => removal);
    expect(orphaned).toEqual([
      "hcloud volume delete 1",
      "hcloud volume delete 2",
      "hcloud volume delete 3",
      "pvesm free local-zfs:vm-9999-pvc-bound",
      "pvesm free local-zfs:vm-9999-pvc-orphaned",
    ]);
  });

  it("also on a datastore that keeps disks as files", () => {
    const proxmox = ["bound", "orphaned"].map((name) => ({
      volid: `nas:9999/vm-9999-pvc-${name}.raw`,
      size: 2 ** 30,
    }));
    const bound = [proxmoxVolume("home//nas/9999/vm-9999-pvc-bound.raw")];
    expect(orphanedVolumes({ hetzner: [], proxmox }, bound).map(({ removal }) => removal)).toEqual([
      "pvesm free nas:9999/vm-9999-pvc-orphaned.raw",
    ]);
  });

  it("if only a volume of another driver has the same handle", () => {
    const bound = [proxmoxVolume("1"), csiVolume("rancher.io/local-path", "1")];
    expect(orphanedVolumes({ hetzner: [volume(1, "pvc-one")], proxmox: [] }, bound)).toHaveLength(
      1,
    );
  });

  it("if and only if its ID is not among the handles", async () => {
    const ids = fc.uniqueArray(fc.integer({ min: 1, max: 1_000 }));
    await fc.assert(
      fc.property(ids, ids, (created, used) => {
        const hetzner = created.map((id) => volume(id, `pvc-${id}`));
        const orphaned = orphanedVolumes(
          { hetzner, proxmox: [] },
          used.map((id) => hetznerVolume(`${id}`)),
        );
        const wanted = created.filter((id) => !used.includes(id));
        expect(orphaned.map(({ removal }) => removal)).toEqual(
          wanted.map((id) => `hcloud volume delete ${id}`),
        );
      }),
    );
  });
});

describe("the check of the volumes", () => {
  const world: World = {
    hetznerTokens: { [secrets.hcloudCsiToken]: "readOnly" },
    hetznerVolumes: disks.hetzner,
    proxmoxTokens: { [secrets.proxmoxApiToken]: ["Datastore.Audit"] },
    proxmoxDisks: disks.proxmox,
    objects: {},
    bucketKeyId: "",
    skewSeconds: 0,
  };
  let stub: VendorStub;

  beforeAll(async () => {
    stub = await VendorStub.open(() => world);
  });

  afterAll(() => {
    stub.close();
  });

  it("reads all pages, reports orphaned disks and deletes none", async () => {
    const found = await runCheck(checkContext({ origin: stub.origin }), "volumes");
    expect(outcomes(found)).toEqual([
      "problem Hetzner volume pvc-bound",
      "problem Hetzner volume pvc-orphaned",
      "problem Hetzner volume renamed",
      "problem Proxmox disk local-zfs:vm-9999-pvc-bound",
      "problem Proxmox disk local-zfs:vm-9999-pvc-orphaned",
    ]);
    expect(stub.requests.every((request) => request.startsWith("GET "))).toBe(true);
  });
});
