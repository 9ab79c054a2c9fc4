import { extensions } from "../../../config/checks/nodes/extensions";
import { localPathSize } from "../../../config/checks/storage/localPathSize";
import { talosPatches } from "../../../config/checks/nodes/talosPatches";
import { settings, vpsNode } from "../../support/settings";

const document = (kind: string, fields: object) => ({ apiVersion: "v1alpha1", kind, ...fields });

describe.each([
  ["nut-client", "nut-client"],
  ["multipath-tools", "multipathd"],
])("the extension %s", (extension, name) => {
  const own = document("ExtensionServiceConfig", { name });
  const sites = { vps: { extensions: [`siderolabs/${extension}`] } };

  it.each([
    [{}, "talos-vps-cp-0, talos-vps-cp-1"],
    [{ all: [{ ...own, name: "other" }], worker: [own] }, "talos-vps-cp-0, talos-vps-cp-1"],
    [{ "talos-vps-cp-0": [own] }, "talos-vps-cp-1"],
    [{ all: [own], "talos-vps-cp-0": [{ ...own, $patch: "delete" }] }, "talos-vps-cp-0"],
  ])("is rejected for the nodes without its document (%#)", (patches, nodes) => {
    const [problem] = extensions(settings({ sites, talosPatches: patches }));
    expect(problem?.message).toContain(`named ${name} in hybrid:talosPatches for ${nodes}, got`);
  });

  it("is accepted with a document for each node of its site", () => {
    expect(extensions(settings({ sites, talosPatches: { controlplane: [own] } }))).toEqual([]);
  });
});

const problemsOf = (kind: string, fields: object) =>
  talosPatches(settings({ talosPatches: { all: [document(kind, fields)] } }));

it("rejects a key that is newer than the provider's Talos library", () => {
  expect(problemsOf("OOMConfig", { sampleInterval: "1s" })).toEqual([]);
  expect(problemsOf("OOMConfig", { strictCgroupClassOrdering: false })).toMatchObject([
    { path: "talosPatches.all[0].strictCgroupClassOrdering" },
  ]);
});

it.each([
  ["SysctlConfig", "remove hybrid:talosPatches.all[0], or"],
  ["TimeSyncconfig", "kind to TimeSyncConfig"],
])("rejects the kind %s, which the provider's Talos library lacks", (kind, fix) => {
  const [problem, ...others] = problemsOf(kind, {});
  expect([problem?.path, others]).toEqual(["talosPatches.all[0].kind", []]);
  expect(problem?.fix).toContain(fix);
});

it("warns of a size of EPHEMERAL that a reset changes", () => {
  const warns = (maxSize: string): boolean =>
    problemsOf("VolumeConfig", { name: "EPHEMERAL", provisioning: { maxSize } })[0]?.isWarning ===
    true;
  expect(["-20GiB", "50%", "100%", "20GiB"].filter(warns)).toEqual(["-20GiB", "50%"]);
});

it("rejects a local volume that fits only Hetzner's nominal size", () => {
  const nodes = [vpsNode({ serverType: "cpx62", localPathGiB: 620 })];
  expect(localPathSize(settings({ nodes }))[0]?.message).toContain("at most 590 (disk of 610 GiB");
});

it("warns of a local volume that leaves /var a few GiB", () => {
  const nodes = [vpsNode({ serverType: "cpx41", localPathGiB: 220 })];
  expect(localPathSize(settings({ nodes }))).toMatchObject([{ isWarning: true }]);
});
