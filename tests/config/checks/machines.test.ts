import { machineDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { homeClassChanges, nodeChanges } from "../../../config/deployed/changes/nodeChanges";
import { failureImpactSummary } from "../../../config/model/cluster/failureImpact";
import { volumeProblems } from "../../../platform/apps/deployed/changes";
import { appsIn } from "../../../platform/apps/model/resolved";
import { type DeployedNode, machineKeysOf } from "../../../config/deployed/state/nodes";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { Settings } from "../../../config/sections/settings";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";
import { machineNode } from "../../support/hardware";

type Entry = Readonly<Record<string, unknown>>;
const example = exampleInput("machine");
const [first = {}] = example["nodes"] as Entry[];
const withMachine = (keys: Entry): Entry => ({
  ...first,
  machine: { ...(first["machine"] as Entry), ...keys },
});
const vm = {
  name: "vm-0",
  site: "home",
  role: "worker",
  address: "192.168.1.11",
  vmId: 200,
  cores: 2,
  memoryMiB: 8_192,
};
const mixed = { sites: exampleInput("one-vm")["sites"], nodes: [first, vm] };
const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:1.0.0",
  port: 8080,
  user: 1_000,
  volumes: { "/data": 10 },
};

const checked = (own: Entry) => validate({ ...example, ...own }, features);
const lines = (found: readonly { path: string; message: string }[]) =>
  found.map(({ path, message }) => `${path}: ${message}`);
function settingsOf(own: Entry): Settings {
  const { settings, problems } = checked(own);
  if (settings === undefined) throw new Error(lines(problems).join("\n"));
  return settings;
}

describe("a node with 'machine'", () => {
  it.each<[string, Entry, RegExp]>([
    ["the site vps", { nodes: [{ ...first, site: "vps" }] }, /nodes\[0].machine: .*firewall/],
    ["ARM", { nodes: [withMachine({ arch: "arm64" })] }, /machine.arch: .*x86-64/],
    ["Secure Boot", { nodes: [withMachine({ secureBoot: true })] }, /machine.secureBoot: .*keys/],
    ["Wi-Fi", { nodes: [withMachine({ wifi: {} })] }, /machine.wifi: .*drivers/],
    [
      "a key of a VM",
      { nodes: [{ ...first, systemDiskGiB: 64 }] },
      /systemDiskGiB: expected only for a VM/,
    ],
    [
      "a disk without an identity",
      { nodes: [withMachine({ disk: { sizeGiB: 476 } })] },
      /got neither/,
    ],
    [
      "a pattern as identity",
      { nodes: [withMachine({ disk: { serial: "S*", sizeGiB: 476 } })] },
      /without '\*'/,
    ],
    [
      "volumes beyond the disk",
      { nodes: [withMachine({ volumesGiB: 450 })] },
      /expected at most 436/,
    ],
    ["a VM without Proxmox", { nodes: [first, vm] }, /sites.home.proxmox: is missing/],
    ["volumes without a node beside a VM", { ...mixed, apps: [wiki] }, /apps\[0].node: is missing/],
  ])("is refused with %s", (_, own, line) => {
    expect(lines(checked(own).problems)).toContainEqual(expect.stringMatching(line));
  });

  it("needs no token", () => {
    expect(neededCoreSecrets(settingsOf({})).map(({ key }) => key)).toEqual([
      "sealingCertificate",
      "sealingPrivateKey",
    ]);
  });

  it("selects its link and its disks by their identities", () => {
    const settings = settingsOf({
      nodes: [withMachine({ dataDisk: { serial: "S 1", sizeGiB: 931 } })],
    });
    const text = JSON.stringify(
      settings.nodes.map((node) => machineDocuments(settings, node, clusterMtu(settings.sites))),
    );
    for (const part of [
      '"diskSelector":{"wwid":"eui.0000000000000001"}',
      "/metal-installer/",
      'disk.serial == \\"S 1\\"',
      "02:00:00:00:00:01",
    ])
      expect(text).toContain(part);
    expect(text).not.toMatch(/\/dev\/sda|provider-id|eth0/);
  });

  it("warns if the volumes exceed their partition", () => {
    const warnings = (sizeGiB: number) =>
      lines(checked({ apps: [{ ...wiki, volumes: { "/data": sizeGiB } }] }).warnings).filter(
        (line) => line.includes("of volumes"),
      );
    expect(warnings(350)).toEqual([]);
    expect(warnings(351)).toEqual([
      expect.stringContaining("at most 350 GiB of volumes on home-0, got 351"),
    ]);
  });

  it("binds an application with volumes, and the failure impact names it", () => {
    const settings = settingsOf({
      ...mixed,
      apps: [
        { ...wiki, node: "home-0" },
        { use: "registry", hostname: "registry.example.org", node: "home-0" },
      ],
    });
    const impact = failureImpactSummary(settings, appsIn(settings));
    expect(impact["home-0"]).toContain("DOWN with the volumes on it: wiki, registry");
    expect(impact["vm-0"]).not.toContain("wiki");
  });

  it("keeps the deployed volumes of an application on their machine", () => {
    const deployed = [
      {
        name: "wiki",
        generatedSecrets: [],
        volumes: [{ name: "data", sizeGiB: 10, site: "home" as const, machine: "home-0" }],
      },
    ];
    const problemsOn = (node: string) =>
      lines(
        volumeProblems(
          deployed,
          appsIn(settingsOf({ ...mixed, apps: [{ ...wiki, node }] })).map((app) => ({
            path: "apps[0]",
            app,
          })),
        ),
      );
    expect(problemsOn("home-0")).toEqual([]);
    expect(problemsOn("vm-0")).toEqual([
      expect.stringContaining("apps[0].node: expected home-0, got a VM"),
    ]);
  });

  it("keeps the StorageClass at home when a VM is added, unless that is listed first", () => {
    expect(homeClassChanges(settingsOf(mixed), "machine-volumes")).toEqual([]);
    expect(
      homeClassChanges(settingsOf({ ...mixed, nodes: [vm, first] }), "machine-volumes")[0]?.fix,
    ).toContain("list home-0 before");
  });

  it.each<[string, Entry]>([
    ["mac", { mac: "02:00:00:00:00:09" }],
    ["disk", { disk: { wwid: "other", sizeGiB: 476 } }],
    ["dataDisk", { dataDisk: { wwid: "other", sizeGiB: 931 } }],
    ["volumesGiB", { volumesGiB: 300 }],
  ])("changes its %s only by a replacement", (key, keys) => {
    const { name, site, role, address, localPathGiB, machine } = machineNode();
    const deployed = [
      {
        name,
        site,
        role,
        address,
        localPathGiB,
        patches: [],
        machine: machineKeysOf(machine),
      } as unknown as DeployedNode,
    ];
    expect(nodeChanges(settingsOf({}), deployed)).toEqual([]);
    expect(lines(nodeChanges(settingsOf({ nodes: [withMachine(keys)] }), deployed))).toEqual([
      expect.stringMatching(
        new RegExp(`^nodes\\[0].machine.${key}: [^]*hybrid replace-node home-0`),
      ),
    ]);
  });
});
