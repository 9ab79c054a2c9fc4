import { failureImpactSummary } from "../../../config/model/cluster/failureImpact";
import { homeSiteOf } from "../../../config/sections/absentKeys";
import { memoryOnOneVps } from "../../../config/model/cluster/memory";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { checks, validate } from "../../../platform/settings/validate";
import { exampleInput } from "../../support/examples";
import { merged } from "../../support/settings";

/** An example with other values. `nodes` has the changes of each node by its name; a new name adds a node. */
interface Changes {
  readonly nodes?: Readonly<Record<string, object>>;
  readonly [section: string]: unknown;
}

function inputOf(example: string, { nodes: changes = {}, ...others }: Changes = {}) {
  const input = exampleInput(example);
  const own = Object.fromEntries(
    (input["nodes"] as readonly { name: string }[]).map((node) => [node.name, node]),
  );
  const nodes = Object.entries(merged(own, changes) as Record<string, object>).map(
    ([name, node]) => ({ ...node, name }),
  );
  return merged(input, { ...others, nodes }) as Record<string, unknown>;
}

function settingsOf(example: string, changes?: Changes): Settings {
  const { settings, problems } = validate(inputOf(example, changes));
  if (settings === undefined) throw new Error(problems.map(({ message }) => message).join("\n"));
  return settings;
}

const names = (nodes: readonly { name?: string | undefined }[]): string =>
  nodes.map(({ name }) => name).join(" ");

const vps = { site: "vps", role: "worker", serverType: "cx33" };
const volume = { localPathGiB: 20 };
const marked = { quorumMember: true };
const network = { adminCidrs: ["203.0.113.7/32"] };
const zone = (...nodes: readonly string[]) => ({
  zones: [{ name: "example.org" }],
  nameServers: nodes.map((node, index) => ({ host: `ns${index}.example.org`, node })),
});
const entryWithGalera = {
  "vps-0": { ...vps, ...volume },
  "home-0": marked,
  "home-1": marked,
};
const app = (site: string, memoryMiB = 256) => ({ name: "blog", image: "blog:1", site, memoryMiB });

describe("topologyOf", () => {
  it.each([
    ["hybrid", "vps", 2, "home-1", "vps-0 vps-1", "vps-0 vps-1 home-1"],
    ["home", "home", 2, "home-0 home-1 home-2", "home-0 home-1 home-2", "home-0 home-1 home-2"],
    ["vps", "vps", 2, "vps-0 vps-1 vps-2", "vps-0 vps-1 vps-2", "vps-0 vps-1 vps-2"],
    ["entry", "home", 2, "home-0 home-1 home-2", "vps-0", "home-0 home-1 home-2"],
    ["one-vm", "home", 1, "home-0", "home-0", "home-0"],
    ["one-vps", "vps", 1, "vps-0", "vps-0", "vps-0"],
  ])("derives core, replicas, bulk, entry and quorum of %s", (example, ...expected) => {
    const { core, replicas, bulk, entry, quorum } = topologyOf(settingsOf(example));
    expect([core, replicas, names(bulk), names(entry.nodes), names(quorum)]).toEqual(expected);
  });

  it("keeps three marked members when the other site gets a volume", () => {
    const nodes = { ...entryWithGalera, "home-2": marked };
    expect(names(topologyOf(settingsOf("entry", { nodes })).quorum)).toBe("home-0 home-1 home-2");
    const unmarked = settingsOf("entry", { nodes: entryWithGalera });
    expect(names(topologyOf(unmarked).quorum)).toBe("home-0 home-1 vps-0");
  });

  it("ignores the invalid parts of a stack file", () => {
    const nodes = [undefined, { site: "home" as const }];
    expect(topologyOf({ nodes })).toMatchObject({ sites: ["home"], quorum: [], hosts: [] });
  });
});

describe("a site without nodes", () => {
  it.each([
    ["one-vm", ["proxmoxApiToken"]],
    ["vps", ["hcloudToken", "hcloudCsiToken"]],
  ])("needs no token in %s", (example, tokens) => {
    const keys = neededCoreSecrets(settingsOf(example)).map(({ key }) => key);
    expect(keys.filter((key) => key.endsWith("Token"))).toEqual(tokens);
  });

  it("names the fix to code that reads sites.home, and is absent for the checks", () => {
    const settings = settingsOf("vps");
    expect(() => settings.sites.home).toThrow(/^hybrid:sites.home: is missing.*Fix: /);
    expect(homeSiteOf(settings)).toBeUndefined();
    expect(checks.flatMap((check) => check(settings))).toEqual([]);
  });
});

it.each([
  ["home", undefined, true],
  ["home", false, false],
  ["entry", undefined, false],
])("in %s, allowDownPeerBypass %s becomes %s", (example, allowDownPeerBypass, expected) => {
  const { cluster } = settingsOf(example, { cluster: { allowDownPeerBypass } });
  expect(cluster.allowDownPeerBypass).toBe(expected);
});

it("counts the operators on a VPS only if it is of the core site", () => {
  const requestsMiB = (example: string): number => memoryOnOneVps(settingsOf(example)).requestsMiB;
  expect(requestsMiB("entry")).toBeLessThan(requestsMiB("one-vps"));
});

describe("validate", () => {
  const large = (count: number) =>
    Array.from({ length: count }, (_, index) => ({ ...app("vps", 1_024), name: `app-${index}` }));

  it.each<[string, string, Changes]>([
    ["a worker beside one control plane", "one-vps", { nodes: { "vps-1": vps } }],
    [
      "three control planes with one selected node of Vault",
      "entry",
      { nodes: { "home-0": marked, "home-2": { localPathGiB: 0 } } },
    ],
    [
      "a control plane on a VPS beside a core at home",
      "entry",
      {
        cluster: { core: "home" },
        nodes: { "vps-0": { role: "controlplane" }, "home-2": { role: "worker" } },
      },
    ],
    ["applications that two of three VPS can run", "vps", { apps: large(3) }],
  ])("accepts %s", (_, example, changes) => {
    expect(validate(inputOf(example, changes))).toMatchObject({ problems: [], warnings: [] });
  });

  it.each<[string, string, Changes, RegExp]>([
    ["a VM without sites.home", "one-vm", { sites: undefined }, /^sites.home: is missing/],
    ["a VPS without admin networks", "one-vps", { network: undefined }, /^network.adminCidrs/],
    [
      "a single VM that runs no workloads",
      "one-vm",
      { nodes: { "home-0": { workloads: undefined } } },
      /runs workloads, got none.*nodes\[0\].workloads' true$/,
    ],
    [
      "a worker without workloads",
      "entry",
      { nodes: { "vps-0": { workloads: false } } },
      /^nodes\[0\].workloads: expected only on a control plane/,
    ],
    [
      "one node without a volume",
      "one-vps",
      { nodes: { "vps-0": { localPathGiB: 0 } } },
      /at least 1 VPS, got 0 of 1.*localPathGiB' 20$/,
    ],
    [
      "three control planes with two volumes",
      "vps",
      { nodes: { "vps-2": { localPathGiB: 0 } } },
      /at least 3 VPS, got 2 of 3.*nodes\[2\].localPathGiB' 20$/,
    ],
    [
      "a second volume without a selection",
      "one-vps",
      { nodes: { "vps-1": { ...vps, ...volume } } },
      /quorumMember on 1 of 2 VPS/,
    ],
    [
      "a volume at the other site, with a fix that moves no pod",
      "entry",
      { nodes: { "vps-0": volume } },
      /on 3 of 4 nodes.*nodes\[1\].quorumMember.*nodes\[2\].quorumMember.*nodes\[3\].quorumMember/s,
    ],
    [
      "three VMs with two volumes",
      "home",
      { nodes: { "home-2": { localPathGiB: 0 } } },
      /at least 3 home nodes without a GPU, got 2 of 3; Vault stores its data there/,
    ],
    [
      "a fourth selected node",
      "entry",
      { nodes: { ...entryWithGalera, "vps-0": { ...volume, ...marked }, "home-2": marked } },
      /^nodes\[0\].quorumMember: expected on three nodes/,
    ],
    [
      "a core site without the majority",
      "entry",
      { cluster: { core: "vps" } },
      /at least 2 of 3 control planes on VPS, got none.*'cluster.core: home'$/,
    ],
    ["a zone on one node", "one-vps", { dns: zone("vps-0") }, /Galera.*one node.*dns.provider/],
    ["a zone at home", "home", { dns: zone("home-0", "home-1") }, /needs a VPS.*add a VPS/],
    ["a zone on a VPS without Galera", "entry", { dns: zone("vps-0") }, /give a VPS localPathGiB/],
    [
      "a name server at home",
      "entry",
      { nodes: entryWithGalera, dns: zone("vps-0", "home-0") },
      /^dns.nameServers\[1\].node: expected a VPS with a Galera node \(vps-0\)/,
    ],
    [
      "an address of the Gateway beside a VPS",
      "home",
      { network, sites: { vps: { location: "fsn1" } }, nodes: { "vps-0": vps } },
      /^gateway.address: expected none in a cluster with a VPS(?!.*access)/,
    ],
    ["a node's address for the Gateway", "home", { gateway: { address: "10.0.3.16" } }, /unused/],
    ["a Gateway outside the LAN", "home", { gateway: { address: "10.0.4.1" } }, /in the home LAN/],
    [
      "plain HTTP to a VPS",
      "vps",
      { gateway: { proxy: { tls: false } }, dns: { target: "192.0.2.80" } },
      /unencrypted.*config rm --path hybrid:gateway.proxy$/,
    ],
    ["an application at a site without nodes", "home", { apps: [app("vps")] }, /^apps\[0\].site/],
    ["the same at home", "vps", { apps: [app("home")] }, /^apps\[0\].site: expected "vps"/],
    [
      "a VM that is too small for the operators",
      "one-vm",
      { nodes: { "home-0": { memoryMiB: 3_584 } } },
      /^nodes: expected memory requests of at most 128 MiB at home/,
    ],
  ])("rejects %s", (_, example, changes, expected) => {
    const { problems } = validate(inputOf(example, changes));
    expect(problems.map(({ path, message, fix }) => `${path}: ${message}. ${fix}`)).toEqual([
      expect.stringMatching(expected),
    ]);
  });

  it.each<[string, string, Changes, RegExp]>([
    ["one name server", "entry", { nodes: entryWithGalera, dns: zone("vps-0") }, /got 1; most/],
    [
      "two control planes on one of several hosts",
      "home",
      { nodes: { "home-1": { host: "pve-0" } } },
      /control planes on each Proxmox host, got 2 of 3 on pve-0/,
    ],
  ])("warns of %s", (_, example, changes, expected) => {
    const { problems, warnings } = validate(inputOf(example, changes));
    expect(problems).toEqual([]);
    expect(warnings[0]?.message).toMatch(expected);
  });
});

describe("the failure impact", () => {
  it("of one VPS names neither a home nor three members", () => {
    expect(failureImpactSummary(settingsOf("one-vps"))).toEqual({
      "vps-0": "cluster DOWN; ingress DOWN; Vault DOWN",
    });
  });

  it("ends the announced address with the quorum, although a node runs", () => {
    const settings = settingsOf("home", { nodes: { "home-1": { host: "pve-0" } } });
    expect(failureImpactSummary(settings)).toMatchObject({
      "host pve-0":
        "cluster DOWN; ingress DOWN; services of three members LOSE quorum; home pods unmanaged",
      "host pve-2":
        "cluster up; ingress on 10.0.3.19; services of three members keep quorum; home pods managed",
    });
  });

  it("names a quorum with PostgreSQL storage only for Galera", () => {
    const vault = { storage: { backend: "postgresql" } };
    const ofSite = (changes: Changes) =>
      failureImpactSummary(settingsOf("vps", changes))["every VPS"];
    expect(ofSite({ vault, dns: undefined })).toBe("cluster DOWN; ingress DOWN");
    expect(ofSite({ vault })).toContain("LOSE quorum");
  });
});
