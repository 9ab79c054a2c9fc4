import { openPortsAreAllowlisted } from "../../../policies/rules/network/openPortsAreAllowlisted";
import { type Subject, unknown, violationsOf } from "../../support/violationsOf";
import { toAllow } from "../permissions";
import { describeRule } from "../ruleTable";
import { cluster, firewall, opening } from "../subjects";

const adminCidrs = ["203.0.113.0/28", "2001:db8::/48"];
const beside = (...rules: readonly unknown[]): readonly Subject[] => [
  { ...cluster, inputs: { adminCidrs } },
  firewall("edge", rules),
];
const everyone = "0.0.0.0/0, ::/0";
const open = (port: string, sources = everyone, networks = ` (${adminCidrs.join(", ")})`): string =>
  `firewall 'edge' port ${port}: is open to ${sources}, expected only adminCidrs of \`hybrid:network\`${networks}`;

describeRule(openPortsAreAllowlisted, {
  accepts: [
    {
      of: "KubeSpan and published services for everyone",
      resources: beside(
        opening("51820", "udp"),
        opening("80"),
        opening("443"),
        opening("53", "udp"),
        opening("53"),
      ),
    },
    {
      of: "every port for an administrator",
      resources: beside(
        opening("6443", "tcp", ["203.0.113.15", "2001:db8::1"]),
        opening("22", "tcp", ["203.0.113.8/29"]),
      ),
    },
    { of: "ICMP", resources: beside(opening(undefined, "icmp")) },
    { of: "outbound rules", resources: beside({ ...opening("8472", "udp"), direction: "out" }) },
    { of: "a firewall without rules", resources: beside() },
    {
      of: "ports that the stack file publishes",
      resources: beside(opening("25"), opening("30005-30015")),
      config: { publicPorts: ["25/tcp"], openPorts: ["30000-30009/tcp", "30010-30019/tcp"] },
    },
    {
      of: "a port for one configured client",
      resources: beside(opening("22", "tcp", ["198.51.100.9/32"])),
      config: { openPorts: ["22/tcp from 198.51.100.9/32"] },
    },
    {
      of: "administrators' networks of the stack file before the cluster registers",
      resources: [firewall("edge", [opening("22", "tcp", ["203.0.113.7/32"])])],
      config: { adminCidrs },
    },
    {
      of: "the Kubernetes API for its further networks",
      resources: beside(opening("6443", "tcp", ["203.0.113.15", "0.0.0.0/0"])),
      config: { kubernetesCidrs: ["0.0.0.0/0"] },
    },
  ],
  reports: [
    {
      of: "the Talos API for a network of the Kubernetes API, and that API for another network",
      resources: beside(
        opening("50000", "tcp", ["198.51.100.0/25"]),
        opening("6443", "tcp", ["198.51.100.0/24"]),
      ),
      config: { kubernetesCidrs: ["198.51.100.0/25"] },
      findings: [open("50000/tcp", "198.51.100.0/25"), open("6443/tcp", "198.51.100.0/24")],
    },
    ...[
      { port: "8472", protocol: "udp", shown: "8472/udp" },
      { port: "2379-2380", protocol: "tcp", shown: "2379-2380/tcp" },
      { port: "10250", protocol: "tcp", shown: "10250/tcp" },
      { port: "51820", protocol: "tcp", shown: "51820/tcp" },
      { port: "443", protocol: "udp", shown: "443/udp" },
      { port: "any", protocol: "tcp", shown: "1-65535/tcp" },
      { port: "79-80", protocol: "tcp", shown: "79-80/tcp" },
      { port: "80-443", protocol: "tcp", shown: "80-443/tcp" },
      { port: "6443", protocol: "tcp", shown: "6443/tcp" },
      { port: undefined, protocol: "gre", shown: "gre" },
    ].map(({ port, protocol, shown }) => ({
      of: `${shown} for everyone`,
      resources: beside(opening(port, protocol)),
      findings: [open(shown)],
    })),
    ...["203.0.113.16", "203.0.113.0/27", "2001:db8::/47", "::ffff:203.0.113.1"].map((source) => ({
      of: `the Kubernetes API for ${source}, which is no administrator`,
      resources: beside(opening("6443", "tcp", ["203.0.113.1", source])),
      findings: [open("6443/tcp", source)],
    })),
    {
      of: "another client than the configured one",
      resources: beside(opening("22", "tcp", ["198.51.100.0/24"])),
      config: { openPorts: ["22/tcp from 198.51.100.9/32"] },
      findings: [open("22/tcp", "198.51.100.0/24")],
    },
    ...["0", "65536", "443-80", "https", "", undefined].map((port) => ({
      of: `the invalid port ${port === undefined ? "undefined" : JSON.stringify(port)}`,
      resources: beside(opening(port)),
      findings: [
        `firewall 'edge': opens port ${port === undefined ? "nothing" : JSON.stringify(port)}, expected a port, a range such as 80-90, or any`,
      ],
    })),
  ],
  leavesUnchecked: [
    {
      of: "unknown rules, ports and sources beside known ones",
      resources: beside(
        unknown,
        opening("6443", "tcp", [unknown, "0.0.0.0/0"]),
        opening(unknown),
        opening("22"),
      ),
      findings: [open("6443/tcp", "0.0.0.0/0"), open("22/tcp")],
    },
  ],
});

const messages = async (rule: unknown, config = {}): Promise<readonly string[]> =>
  (await violationsOf(openPortsAreAllowlisted, beside(rule), config)).violations;

describe("open-ports-are-allowlisted", () => {
  const permission = (...openPorts: readonly string[]): string =>
    toAllow("open-ports-are-allowlisted", { openPorts });

  it("offers a port for the client that a rule names, and never for everyone", async () => {
    const [message] = await messages(opening("22", "tcp", ["198.51.100.9/32"]));

    expect(message?.endsWith(permission("22/tcp from 198.51.100.9/32"))).toBe(true);
  });

  it("offers an ordinary port that is open to everyone", async () => {
    const [message] = await messages(opening("25"));

    expect(message?.endsWith(permission("25/tcp"))).toBe(true);
  });

  it.each([
    { of: "SSH for everyone", rule: opening("22") },
    { of: "etcd for everyone", rule: opening("2379") },
    { of: "a range", rule: opening("8000-9000") },
    { of: "the Kubernetes API", rule: opening("6443", "tcp", ["198.51.100.9/32"]) },
  ])("offers no setting for $of", async ({ rule }) => {
    const found = await messages(rule);

    expect(found).toHaveLength(1);
    expect(found[0]).not.toContain("To allow it");
  });

  describe("on administrators' ports without a cluster", () => {
    const alone = (config: object, ...rules: readonly unknown[]) =>
      violationsOf(openPortsAreAllowlisted, [firewall("edge", rules)], config);
    const eights = Array.from({ length: 222 }, (_, index) => `${index + 1}.0.0.0/8`);

    it.each([
      { source: "128.0.0.0/1", isWorld: true },
      { source: "12.0.0.0/7", isWorld: true },
      { source: "10.0.0.0/8", isWorld: false },
      { source: "203.0.113.0/wide", isWorld: true },
      { source: "2001::/19", isWorld: true },
      { source: "2001::/20", isWorld: false },
    ])("counts $source as the internet: $isWorld", async ({ source, isWorld }) => {
      const { violations } = await alone({}, opening("50000", "tcp", [source]));

      expect(violations).toHaveLength(isWorld ? 1 : 0);
    });

    it("rejects narrow sources that together are the internet", async () => {
      const one = await alone({}, opening("50000", "tcp", eights));
      const many = await alone({}, ...eights.map((source) => opening("50000", "tcp", [source])));

      expect(one.violations[0]).toContain("is open to 3724541952 IPv4 addresses in all");
      expect(many.violations).toEqual(one.violations);
    });

    it("counts overlapping sources once, up to the configured number", async () => {
      const rule = opening("6443", "tcp", ["10.0.0.0/24", "10.0.0.128/25", "10.0.1.0/32"]);

      expect((await alone({ maximumAdminIpv4Addresses: 257 }, rule)).violations).toEqual([]);
      expect((await alone({ maximumAdminIpv4Addresses: 256 }, rule)).violations).toHaveLength(1);
    });
  });
});
