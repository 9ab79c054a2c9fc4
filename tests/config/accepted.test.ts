import { defaultVersions } from "../../catalog/images";
import { validate } from "../../platform/settings/validate";
import { homeNode, prodNodes, settings, settingsInput, vpsNode } from "../support/settings";
import { homeCp1, moreVps, node, nodes, manyPorts, web } from "./fixture";

const dnsAndWeb = [
  ...web,
  { protocol: "udp", port: 53, description: "DNS" },
  { protocol: "tcp", port: 53, description: "DNS" },
];

const loopback = {
  network: { adminCidrs: ["127.0.0.0/8"] },
  sites: {
    home: {
      lanCidr: "127.20.1.0/24",
      gateway: "127.20.1.1",
      nameservers: ["127.20.1.1"],
      proxmox: { endpoint: "https://127.20.2.1:8006/" },
    },
  },
  nodes: [
    vpsNode({ primaryIpv4: { id: 1, address: "127.20.0.11" } }),
    vpsNode({ name: "talos-vps-cp-1", primaryIpv4: { id: 2, address: "127.20.0.12" } }),
    { ...prodNodes.homeCp0, address: "127.20.1.11" },
    homeNode({ address: "127.20.1.21" }),
    { ...prodNodes.homeGpu0, address: "127.20.1.22" },
  ],
};

const vpsCp2 = vpsNode({ name: "talos-vps-cp-2", localPathGiB: 0 });

describe("validate accepts", () => {
  test.each<[condition: string, overrides: unknown]>([
    ["the settings of prod", {}],
    ["all nodes on loopback, as in the lab", loopback],
    [
      "an IPv6 admin network and an IPv4 one",
      { network: { adminCidrs: ["203.0.113.7/32", "2001:db8:7::/64"] } },
    ],
    ["the maximum number of published ports", { network: { publishedPorts: manyPorts(45) } }],
    [
      "the maximum number of admin networks",
      { network: { adminCidrs: Array.from({ length: 100 }, (_, index) => `203.1.${index}.0/24`) } },
    ],
    [
      "five control planes of which three are on VPS",
      { nodes: [...nodes(), homeCp1, ...moreVps(1)] },
    ],
    ["three control planes on VPS", node("homeCp0", { role: "worker" }, {}, { vpsCp2 })],
    ["a VPS with a new primary IP", node("vpsCp0", { primaryIpv4: undefined })],
    ["a VPS without an order date", node("vpsCp0", { orderedOn: undefined })],
    [
      "three VPS with volumes of which two have quorumMember",
      {
        nodes: [
          vpsNode({ name: "talos-vps-first", role: "worker" }),
          ...nodes().map((one, index) => (index < 2 ? { ...one, quorumMember: true } : one)),
        ],
      },
    ],
    ["no GPU", { nodes: nodes().slice(0, 4), inference: { hostname: undefined } }],
    ["ten VPS", { nodes: [...nodes(), ...moreVps(8, "worker")] }],
    ["the minimum underlay MTU", { sites: { home: { underlayMtuBytes: 1_360 } } }],
    ["the maximum underlay MTU", { sites: { vps: { underlayMtuBytes: 9_000 } } }],
    [
      "an election timeout of exactly ten heartbeats",
      { cluster: { etcd: { electionMilliseconds: 2_500 } } },
    ],
    [
      "the longest timings of etcd",
      { cluster: { etcd: { heartbeatMilliseconds: 5_000, electionMilliseconds: 50_000 } } },
    ],
    ["the smallest pod network for five nodes", { network: { podCidr: "10.244.0.0/21" } }],
    ["the smallest service network", { network: { serviceCidr: "10.96.0.0/24" } }],
    ["the largest local-path volume", node("vpsCp0", { localPathGiB: 140 })],
    ["the smallest memory of a GPU node", node("homeGpu0", { memoryMiB: 18_432 })],
    ["the oldest supported Kubernetes release", { cluster: { kubernetesVersion: "v1.31.14" } }],
    ["another patch release of Talos", { cluster: { talosVersion: "v1.13.12" } }],
    ["Talos 1.14", { cluster: { talosVersion: "v1.14.6" } }],
    ["a Talos ISO", { sites: { vps: { image: { source: "iso", name: "talos-v1.13-amd64" } } } }],
    [
      "a unique local network outside the KubeSpan range",
      { network: { reservedCidrs: { v: "fc12::/32" } } },
    ],
    [
      "no published ports without host names",
      {
        gateway: { hostnames: [] },
        network: { publishedPorts: [] },
        inference: { hostname: undefined },
      },
    ],
    ["published DNS ports", { network: { publishedPorts: dnsAndWeb } }],
    ["no zones and no name servers", { dns: { zones: [], nameServers: [] } }],
    ["a wildcard host name below a zone", { gateway: { hostnames: ["*.example.org"] } }],
    [
      "a delegation with glue, and an MX record without mail server",
      {
        dns: {
          zones: [
            {
              name: "example.org",
              records: [
                { name: "sub", type: "NS", values: ["ns.sub", "ns1"] },
                { name: "ns.sub", type: "A", values: ["192.0.2.1"] },
                { name: "@", type: "MX", values: ["0 ."] },
              ],
            },
          ],
        },
      },
    ],
    [
      "name servers outside all zones",
      {
        dns: {
          nameServers: [
            { host: "ns1.example.net", node: "talos-vps-cp-0" },
            { host: "ns2.example.net", node: "talos-vps-cp-1" },
          ],
        },
      },
    ],
    [
      "records that do not conflict with those of the program",
      {
        dns: {
          zones: [
            {
              name: "example.org",
              records: [
                { name: "www", type: "A", values: ["5.78.43.147", "5.78.106.249"] },
                { name: "www", type: "TXT", values: ["text"] },
                { name: "*", type: "CNAME", values: ["www.example.net."] },
                { name: "_acme-challenge.mail", type: "CNAME", values: ["mail.example.net."] },
                { name: "db.internal", type: "A", values: ["192.0.2.1"] },
                { name: "blog", type: "CNAME", values: ["db.internal"] },
                { name: "*.apps", type: "A", values: ["192.0.2.1"] },
                { name: "chat", type: "CNAME", values: ["chat.apps"] },
              ],
            },
          ],
        },
      },
    ],
    [
      "European server types in Europe",
      {
        sites: { vps: { location: "fsn1" } },
        ...node("vpsCp0", { serverType: "cpx32" }, { vpsCp1: { serverType: "ccx13" } }),
      },
    ],
    [
      "an old server of a type that is no longer sold there",
      {
        sites: { vps: { location: "nbg1" } },
        ...node("vpsCp0", { orderedOn: "2025-12-31" }, { vpsCp1: { orderedOn: "2025-06-01" } }),
      },
    ],
    [
      "an unknown Talos extension that resembles no official one",
      { sites: { vps: { extensions: ["siderolabs/quantum-driver", "example/qemu-guest-agnt"] } } },
    ],
    ["an upper-case Proxmox node", { sites: { home: { proxmox: { node: "PVE1" } } } }],
    [
      "a mirror for a registry with a port",
      { registryMirrors: { "r.example.org:5000": ["https://m.example.org/v2/r"] } },
    ],
  ])("%s", (_condition, overrides) => {
    expect(validate(settingsInput(overrides)).problems).toEqual([]);
  });
});

test("validate converts a timestamp of Pulumi to the order date", () => {
  const pulumiTimestamp = node("vpsCp0", { orderedOn: "2026-01-03 00:00:00 +0000 UTC" });
  const [first] = validate(settingsInput(pulumiTimestamp)).settings?.nodes ?? [];
  expect(first).toMatchObject({ orderedOn: "2026-01-03" });
});

test("the schema sets the defaults", () => {
  const { cluster, network, sites, dns, vault } = settings();
  expect(cluster.talosVersion).toBe(defaultVersions.talos);
  expect(cluster.etcd).toEqual({ heartbeatMilliseconds: 250, electionMilliseconds: 2_500 });
  expect(cluster.allowDownPeerBypass).toBe(false);
  expect(network.podCidr).toBe("10.244.0.0/16");
  expect(network.publishedPorts.map(({ port }) => port)).toEqual([80, 443]);
  expect(sites.vps).toEqual({
    location: "hil",
    underlayMtuBytes: 1_500,
    image: { source: "snapshot" },
    extensions: ["siderolabs/qemu-guest-agent"],
  });
  expect([dns.databaseMemoryMiB, vault.memoryMiB]).toEqual([768, 384]);
});

test("accepts former names of Talos extensions, which the Image Factory translates", () => {
  const extensions = ["siderolabs/amdgpu-firmware", "siderolabs/i915-ucode"];
  expect(validate(settingsInput({ sites: { vps: { extensions } } })).problems).toEqual([]);
});
