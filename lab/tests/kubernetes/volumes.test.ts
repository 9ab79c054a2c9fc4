import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { atlas, type Datastore, hostsSetting } from "../../../simulation/proxmox/home";
import { changeSetting } from "../../../simulation/settings";
import { Store } from "../../../simulation/store";
import { volumeTopology } from "../../kubernetes/volumes";

const [region, zone] = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];
const shared = (id: string): Datastore => ({
  id,
  type: "rbd",
  contents: ["images"],
  sizeGiB: 1,
  isShared: true,
});

const world = new Store(mkdtempSync(path.join(tmpdir(), "hybrid-volumes-")));
afterAll(() => {
  world.close();
  rmSync(world.directory, { recursive: true, force: true });
});

it.each([
  ["local-zfs", { [zone]: ["atlas"] }],
  ["nas", { [zone]: ["atlas", "borealis"] }],
  ["ceph", {}],
])("binds a volume on %s to the hosts that have its content", (storage, zones) => {
  const datastores = [...atlas.datastores, shared("ceph"), shared("nas")];
  changeSetting(world, hostsSetting, [
    { ...atlas, datastores },
    { ...atlas, name: "borealis", datastores },
    { ...atlas, name: "castor", datastores: datastores.slice(0, -1) },
  ]);
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "proxmox" },
    provisioner: "csi.proxmox.sinextra.dev",
    parameters: { storage },
  };
  const labels = { [region]: "home", [zone]: "atlas" };
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "node", labels } };
  expect(volumeTopology(storageClass, node, world)).toEqual({ [region]: ["home"], ...zones });
});
