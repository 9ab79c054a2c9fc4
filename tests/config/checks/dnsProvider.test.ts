import { recordLines } from "../../../cli/deploy/preview/records";
import { dnsTokenProblems } from "../../../config/checks/dns/provider";
import { listenerHostnames } from "../../../config/model/network/gatewayListeners";
import { installedParts } from "../../../config/model/cluster/installedParts";
import { neededCoreSecrets } from "../../../config/model/cluster/neededSecrets";
import { validate } from "../../../platform/settings/validate";
import { homeNode, prodNodes, settings, settingsInput, vpsNode } from "../../support/settings";

const cloudflare = { name: "cloudflare" as const, zones: ["example.net"] };
const rfc2136 = { ...cloudflare, name: "rfc2136" as const, server: "192.0.2.53", keyName: "key" };
const app = (hostname: string) => ({
  name: "blog",
  image: "ghcr.io/me/blog:1.0.0",
  site: "home" as const,
  port: 80,
  hostname,
});

function findings(overrides: object): readonly string[] {
  const { problems, warnings } = validate(settingsInput(overrides));
  return [...problems, ...warnings].map(({ path, message }) => `${path}: ${message}`);
}

describe("dns.provider", () => {
  it("reads names as a zone file and a key file spell them", () => {
    const provider = {
      name: "RFC2136",
      zones: "Example.NET.",
      server: "NS.example.net.",
      keyName: "Key.",
    };
    expect(validate(settingsInput({ dns: { provider } })).settings?.dns.provider).toEqual({
      ...rfc2136,
      server: "ns.example.net",
      port: 53,
      algorithm: "hmac-sha256",
    });
  });

  it.each<[string, object, string]>([
    [
      "a zone of the cluster",
      { dns: { provider: { ...cloudflare, zones: ["example.org"] } } },
      "the cluster serves example.org",
    ],
    [
      "a zone below one of the cluster",
      { dns: { provider: { ...cloudflare, zones: ["a.example.org"] } } },
      "the cluster serves example.org",
    ],
    [
      "a repeated zone",
      { dns: { provider: { ...cloudflare, zones: ["a.org", "a.org"] } } },
      "zones[1]: expected each zone once",
    ],
    [
      "a server with a port",
      { dns: { provider: { ...rfc2136, server: "192.0.2.53:53" } } },
      "expected an IPv4 address or a DNS name",
    ],
    [
      "a server at home",
      { dns: { provider: { ...rfc2136, server: "10.2.0.53" } } },
      "expected a server that the VPS reach",
    ],
    ["a proxy without a target", { gateway: { proxy: {} } }, "dns.target: is missing"],
    ["a target that is a route", { dns: { target: "ai.example.org" } }, "would point to itself"],
    [
      "a static record beside the CNAME of a route",
      {
        dns: {
          target: "edge.example.com",
          zones: [{ name: "example.org", records: [{ name: "ai", type: "TXT", values: ["a"] }] }],
        },
      },
      "expected no TXT record for ai.example.org",
    ],
    [
      "a CNAME at an apex",
      { dns: { provider: rfc2136, target: "edge.example.com" }, apps: [app("example.net")] },
      "the apex of a zone",
    ],
  ])("reports %s", (_, overrides, message) => {
    expect(findings(overrides)).toEqual([expect.stringContaining(message)]);
  });

  it("allows wildcards in its zones only", () => {
    const gateway = { hostnames: ["ai.example.org", "*.apps.example.net"] };
    expect(findings({ gateway })).toEqual([expect.stringContaining("without a wildcard")]);
    expect(findings({ gateway, dns: { provider: cloudflare } })).toEqual([]);
    const stack = settings({ dns: { provider: cloudflare }, apps: [app("blog.example.net")] });
    expect(listenerHostnames(stack)).toContain("*.example.net");
  });

  it("needs its secret, and installs only ExternalDNS", () => {
    const [off, on] = [{}, { provider: cloudflare }].map((dns) => {
      const stack = settings({ dns: { zones: [], ...dns } });
      const parts = installedParts(stack).filter(({ section }) => section === "dns");
      return [
        neededCoreSecrets(stack).some(({ key }) => key === "dnsToken"),
        parts.flatMap(({ releases, pods }) => [
          ...releases.map(({ chart }) => chart.release),
          ...pods,
        ]),
      ];
    });
    expect([off, on]).toEqual([
      [false, []],
      [true, ["external-dns-provider"]],
    ]);
  });

  it.each([
    [rfc2136, "c2VjcmV0\r\n", "hmac-sha256:key:c2VjcmV0"],
    [cloudflare, " a_B-1\n", "Bearer a_B-1"],
  ])("checks the secret of $name without printing it", (provider, valid, invalid) => {
    const stack = settings({ dns: { provider } });
    expect(dnsTokenProblems(stack, valid)).toEqual([]);
    const problems = dnsTokenProblems(stack, invalid);
    expect(problems).toMatchObject([{ path: "dnsToken" }]);
    expect(JSON.stringify(problems)).not.toContain(valid.trim());
  });
});

describe("the records that the preview lists", () => {
  const linesOf = (overrides: object, outputs = {}): readonly string[] =>
    recordLines(settings({ apps: [app("blog.example.net")], ...overrides }), outputs);
  const line = (rest: string): string => `blog.example.net.  ${rest}`;

  it("are those outside of all zones, with the addresses of the VPS", () => {
    expect(linesOf({})).toEqual([line("A  5.78.43.147"), line("A  5.78.106.249")]);
    expect(linesOf({ dns: { provider: cloudflare } })).toEqual([]);
    expect(linesOf({ dns: { zones: [] } })).toHaveLength(6);
  });

  it("name a server until it has an address", () => {
    const nodes = [vpsNode({ name: "vps" }), prodNodes.homeWorker0];
    const withAddress = (address: string) =>
      linesOf({ nodes }, { nodes: [{ name: "vps", address }] });
    expect(withAddress("unknown")).toEqual([line("A  <address of vps>")]);
    expect(withAddress("192.0.2.1")).toEqual([line("A  192.0.2.1")]);
  });

  it("point to the entry at home, to the proxy, or to the target", () => {
    const nodes = [homeNode({ role: "controlplane", workloads: true })];
    expect(linesOf({ nodes })).toEqual([line("A  10.2.2.1")]);
    expect(linesOf({ nodes, gateway: { address: "10.2.9.9" } })).toEqual([line("A  10.2.9.9")]);
    expect(linesOf({ gateway: { proxy: {} } })).toEqual([line("A  <address of your proxy>")]);
    expect(linesOf({ dns: { target: "edge.example.com" } })).toEqual([
      line("CNAME  edge.example.com."),
    ]);
  });
});
