import { resourceType } from "../../base/pulumi/resourceTypes";
import { rulesConfiguration } from "../../policies/engine/stackConfiguration";
import { rules } from "../../policies/rules";
import { homeNode, vpsNode } from "../support/settings";
import { type Subject, violationsOf } from "../support/violationsOf";
import {
  claimSpec,
  cluster,
  configuration,
  deployment,
  hostnames,
  manifest,
  node,
  onSite,
  release,
  requiring,
  statefulSet,
} from "./subjects";

const home = (index: number) =>
  homeNode({
    name: `home-${index}`,
    role: "controlplane",
    workloads: true,
    address: `10.2.1.${index}`,
  });
const vps = (index: number, role: "controlplane" | "worker" = "controlplane") =>
  vpsNode({ name: `vps-${index}`, role });

const shapes = {
  home: { nodes: [1, 2, 3].map(home), gateway: { address: "10.2.1.50" } },
  "VPS only": { nodes: [vps(1), vps(2), vps(3)] },
  "one VPS as the entry": { nodes: [...[1, 2, 3].map(home), vps(1, "worker")] },
  "one VPS": { nodes: [vps(1)] },
  "one VM": { nodes: [home(1)] },
};
type Shape = keyof typeof shapes;

const nodesOf = (shape: Shape): readonly Subject[] => [
  cluster,
  ...shapes[shape].nodes.map(({ name, site, role }) => node(name, { site, role })),
];

/** The findings of a rule with the settings that the pack derives from the stack file of a shape. */
async function findings(
  shape: Shape,
  name: string,
  subjects: readonly Subject[],
): Promise<readonly string[]> {
  const config = Object.entries(shapes[shape]).map(
    ([key, value]) => [`hybrid:${key}`, JSON.stringify(value)] as const,
  );
  const settings = rulesConfiguration(Object.fromEntries(config))[name] as object | undefined;
  const rule = rules.find((candidate) => candidate.name === name);
  if (rule === undefined) throw new Error(`no rule ${name}`);
  const { violations } = await violationsOf(rule, [...nodesOf(shape), ...subjects], settings);
  return violations.map((message) => message.replace(/\. Fix: .*$/s, ""));
}

const controlPlane = (name: string, site: string) => node(name, { site });
const vault = (replicas: number, nodes: readonly string[], enabled = true) =>
  release("vault", {
    injector: { enabled: false },
    server: {
      affinity: requiring(hostnames(...nodes)),
      ha: { enabled: true, replicas, disruptionBudget: { enabled } },
    },
  });
const atHome = ["home-1", "home-2", "home-3"];
const pdns = (
  placement: { readonly nodeSelector: object },
  ports: readonly object[] = [{ hostPort: 53 }],
) =>
  deployment(`pdns-${Object.values(placement.nodeSelector).join()}`, {
    ...placement,
    containers: [{ name: "pdns", image: "powerdns/pdns-auth-50:5.0.0", ports }],
  });
const onHost = (name: string) => ({ nodeSelector: { "kubernetes.io/hostname": name } });
const cilium = (hostNetwork: object, more: object = {}) =>
  release("cilium", { gatewayAPI: { enabled: true, hostNetwork }, ...more });
const listening = (matchLabels: object) => cilium({ enabled: true, nodes: { matchLabels } });
const kubeconfig = (address: string): Subject => ({
  type: resourceType.kubeconfig,
  name: "admin",
  inputs: { node: address },
});
const etcd = (heartbeat: number) =>
  configuration("home-1", [
    JSON.stringify({
      cluster: {
        etcd: { extraArgs: { "heartbeat-interval": `${heartbeat}`, "election-timeout": "1000" } },
      },
    }),
  ]);
const pool = manifest("cilium.io/v2:CiliumLoadBalancerIPPool", "gateway", {
  spec: { serviceSelector: { matchLabels: { "io.kubernetes.service.namespace": "gateway" } } },
});
const loadBalancer = (namespace: string) =>
  manifest("core/v1:Service", "web", { spec: { type: "LoadBalancer" } }, namespace);

interface Case {
  readonly rule: string;
  readonly shape: Shape;
  readonly accepts: readonly Subject[];
  readonly refuses: readonly Subject[];
  readonly finding: string;
}

const cases: readonly Case[] = [
  {
    rule: "control-planes-are-split-over-sites",
    shape: "one VPS",
    accepts: [],
    refuses: [controlPlane("second", "vps")],
    finding: "2 control planes in all, expected an odd number of at least 1",
  },
  {
    rule: "losing-home-leaves-quorum",
    shape: "one VM",
    accepts: [],
    refuses: [controlPlane("a", "vps"), controlPlane("b", "vps")],
    finding: "1 of 3 etcd members are at home, expected at least 2 there",
  },
  {
    rule: "etcd-tolerates-the-distance",
    shape: "home",
    accepts: [etcd(100)],
    refuses: [etcd(50)],
    finding: "expected 100 ms or more",
  },
  {
    rule: "quorum-members-are-odd",
    shape: "one VM",
    accepts: [vault(1, ["home-1"])],
    refuses: [vault(3, ["home-1"])],
    finding: "expected no more than its nodes (home-1)",
  },
  {
    rule: "quorum-members-are-odd",
    shape: "home",
    accepts: [vault(3, atHome)],
    refuses: [vault(1, atHome)],
    finding: "has 1 members, expected an odd number of at least 3",
  },
  {
    rule: "quorum-members-are-split-over-sites",
    shape: "one VPS as the entry",
    accepts: [vault(3, ["home-1", "home-2", "vps-1"])],
    refuses: [vault(3, ["home-1", "vps-1"])],
    finding: "expected at least 2 at home and at most 1 on VPS",
  },
  {
    rule: "disruption-budgets-keep-quorum",
    shape: "home",
    accepts: [vault(1, atHome, false)],
    refuses: [vault(3, atHome, false)],
    finding: "lets any number of members be evicted at once",
  },
  {
    rule: "critical-services-stay-on-vps",
    shape: "one VPS as the entry",
    accepts: [pdns(onSite("vps")), pdns(onSite("home"), [])],
    refuses: [pdns(onSite("home"))],
    finding: "expected site vps only",
  },
  {
    rule: "critical-services-stay-on-vps",
    shape: "one VPS as the entry",
    accepts: [
      release("external-dns", onSite("home")),
      release("hcloud-csi", { controller: onSite("vps"), node: onSite("vps") }),
    ],
    refuses: [release("external-dns", onSite("vps"))],
    finding: "may run on vps-1, expected site home only",
  },
  {
    rule: "gateway-listens-on-vps-only",
    shape: "home",
    accepts: [cilium({ enabled: false }, { l2announcements: { enabled: true } })],
    refuses: [cilium({ enabled: false })],
    finding: "no node announces gateway.address",
  },
  {
    rule: "gateway-listens-on-vps-only",
    shape: "one VM",
    accepts: [listening(onSite("home").nodeSelector)],
    refuses: [listening(onSite("vps").nodeSelector)],
    finding: "expected home nodes only",
  },
  {
    rule: "losing-one-vps-keeps-services",
    shape: "home",
    accepts: [pdns(onHost("home-1")), pdns(onHost("home-2"))],
    refuses: [pdns(onHost("home-1"))],
    finding: "authoritative DNS: runs on 1 home nodes, expected 2 or more",
  },
  {
    rule: "losing-one-vps-keeps-services",
    shape: "one VPS as the entry",
    accepts: [pdns(onHost("vps-1")), listening(onSite("vps").nodeSelector)],
    refuses: [listening(onSite("home").nodeSelector)],
    finding: "gateway: runs on 0 VPS, expected 1 or more",
  },
  {
    rule: "kubeconfig-leads-to-vps",
    shape: "one VPS as the entry",
    accepts: [kubeconfig("10.2.1.1")],
    refuses: [kubeconfig("5.78.43.147")],
    finding: "expected the address of a control plane at home",
  },
  {
    rule: "kubeconfig-leads-to-vps",
    shape: "home",
    accepts: [kubeconfig("10.2.1.1")],
    refuses: [kubeconfig("127.0.0.1")],
    finding: "expected the address of a control plane at home",
  },
  {
    rule: "load-balancers-are-served",
    shape: "home",
    accepts: [pool, loadBalancer("gateway")],
    refuses: [pool, loadBalancer("apps")],
    finding: "nothing serves load balancers here",
  },
  {
    rule: "storage-belongs-to-its-site",
    shape: "VPS only",
    accepts: [statefulSet("db", {}, claimSpec("hcloud-volumes"))],
    refuses: [statefulSet("db", {}, claimSpec("proxmox"))],
    finding: "has the class proxmox of site home, which has no node, expected hcloud-volumes",
  },
];

describe("with the settings of a shape", () => {
  it.each(cases)(
    "$rule in '$shape' reports only: $finding",
    async ({ rule, shape, accepts, refuses, finding }) => {
      expect(await findings(shape, rule, accepts)).toEqual([]);
      expect(await findings(shape, rule, refuses)).toEqual([expect.stringContaining(finding)]);
    },
  );

  it("heavy services may run on a VPS only if no home node runs workloads", async () => {
    const loki = [release("loki", { singleBinary: { replicas: 1, ...onSite("vps") } })];
    const rule = "heavy-services-stay-at-home";

    expect(await findings("VPS only", rule, loki)).toEqual([]);
    expect(await findings("one VPS as the entry", rule, loki)).toContainEqual(
      expect.stringContaining("expected site home only"),
    );
  });
});
