import {
  firewallRules,
  vpsFirewallRules,
} from "../../../components/talosNode/machines/firewallRules";
import { publishedPorts } from "../../../components/shared/gateway/publishedPorts";
import { settings } from "../../support/settings";

const anyAddress = ["0.0.0.0/0", "::/0"];
const openTo = (sources: readonly string[]) =>
  firewallRules(settings().network)
    .filter(({ sourceIps }) => JSON.stringify(sourceIps) === JSON.stringify(sources))
    .map(({ port, protocol }) => `${port}/${protocol}`);

describe("firewallRules", () => {
  it("opens KubeSpan and the published ports to all addresses", () => {
    expect(openTo(anyAddress)).toEqual(["51820/udp", "80/tcp", "443/tcp"]);
  });

  it("opens both APIs to the admin networks only", () => {
    expect(openTo(settings().network.adminCidrs)).toEqual(["6443/tcp", "50000/tcp"]);
  });

  it("opens only the Kubernetes API to its further networks, each once", () => {
    const [admin = ""] = settings().network.adminCidrs;
    const { network } = settings({ network: { kubernetesCidrs: ["198.51.100.0/24", admin] } });
    const sourcesOf = (port: string) =>
      firewallRules(network).find((rule) => rule.port === port)?.sourceIps;
    expect(sourcesOf("6443")).toEqual([admin, "198.51.100.0/24"]);
    expect(sourcesOf("50000")).toEqual([admin]);
  });

  it("opens no ports for etcd, kubelet, trustd and VXLAN", () => {
    const ports = firewallRules(settings().network).map(({ port }) => port);
    expect(ports).toEqual(["51820", "6443", "50000", "80", "443"]);
  });

  it("describes each rule", () => {
    for (const { description } of firewallRules(settings().network)) {
      expect(description).toMatch(/\w{4}/);
    }
  });

  it("has no outbound rule, which would deny all other outbound traffic", () => {
    const directions = firewallRules(settings().network).map(({ direction }) => direction);
    expect(new Set(directions)).toEqual(new Set(["in"]));
  });
});

describe("vpsFirewallRules", () => {
  const rulesWith = (count: number) => {
    const { network } = settings();
    const service = { protocol: "tcp", port: 8443, description: "service" } as const;
    return vpsFirewallRules({
      ...network,
      publishedPorts: Array<typeof service>(count).fill(service),
    });
  };

  it("allows ICMP for path MTU discovery", () => {
    expect(rulesWith(46).map(({ protocol }) => protocol)).toContain("icmp");
    expect(rulesWith(46)).toHaveLength(50);
  });

  it("omits ICMP if the published ports use the whole limit of rules", () => {
    expect(rulesWith(47).map(({ protocol }) => protocol)).not.toContain("icmp");
  });
});

describe("publishedPorts", () => {
  const ports = (overrides: Parameters<typeof settings>[0]) =>
    publishedPorts(settings(overrides)).map(({ port, protocol }) => `${port}/${protocol}`);

  it("adds port 53 for both protocols if there are DNS zones", () => {
    expect(ports({})).toEqual(["80/tcp", "443/tcp", "53/udp", "53/tcp"]);
    expect(ports({ dns: { zones: [] } })).toEqual(["80/tcp", "443/tcp"]);
  });

  it("does not duplicate port 53 of the stack file", () => {
    const udp = { protocol: "udp", port: 53, description: "DNS" } as const;
    expect(ports({ network: { publishedPorts: [udp] } })).toEqual(["53/udp", "53/tcp"]);
  });
});
