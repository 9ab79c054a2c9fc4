import { gpu } from "../../../config/checks/nodes/gpu";
import { proxmoxHa } from "../../../config/checks/nodes/proxmoxHa";
import { imageSuffix } from "../../../config/model/nodes/proxmoxHosts";
import { prodNodes, settings } from "../../support/settings";

const paths = (problems: readonly { readonly path: string }[]): readonly string[] =>
  problems.map(({ path }) => path);

it("rejects HA with a datastore that the installer creates on each host", () => {
  const proxmox = {
    diskDatastore: "ceph",
    volumeDatastore: "local-zfs",
    moreVolumeDatastores: { fast: "local-lvm" },
  };
  const problems = (ha: boolean): readonly string[] =>
    paths(proxmoxHa(settings({ sites: { home: { proxmox: { ...proxmox, ha } } } })));
  expect(problems(false)).toEqual([]);
  expect(problems(true)).toEqual([
    "sites.home.proxmox.volumeDatastore",
    "sites.home.proxmox.moreVolumeDatastores.fast",
  ]);
});

it.each([
  ["atlas", ["nodes[1].gpu.pciPath", "nodes[1].gpu.iommuGroup"], ""],
  ["borealis", [], "-borealis"],
])("tells the GPU and the image of a VM on %s from those on atlas", (host, rejected, suffix) => {
  const second = { ...prodNodes.homeGpu0, name: "second", host };
  const stack = settings({ nodes: [prodNodes.homeGpu0, second] });
  expect(paths(gpu(stack))).toEqual(rejected);
  expect(imageSuffix(stack, second)).toBe(suffix);
});
