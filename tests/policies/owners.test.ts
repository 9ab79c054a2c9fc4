import { currentStack, setCurrentStack } from "../../policies/engine/currentStack";
import { rules } from "../../policies/rules";
import { claimsNameTheirClass } from "../../policies/rules/storage/claimsNameTheirClass";
import { containersHaveMemoryLimits } from "../../policies/rules/pods/containersHaveMemoryLimits";
import { heavyServicesStayAtHome } from "../../policies/rules/placement/heavyServicesStayAtHome";
import { openPortsAreAllowlisted } from "../../policies/rules/network/openPortsAreAllowlisted";
import { singleWritersAreRecreated } from "../../policies/rules/pods/singleWritersAreRecreated";
import { type Subject, violationsOf } from "../support/violationsOf";
import {
  claim,
  claimSpec,
  cluster,
  compliantCluster,
  deployment,
  firewall,
  hostnames,
  manifest,
  mariaDb,
  mounting,
  node,
  onSite,
  opening,
  release,
  requiring,
  server,
} from "./subjects";

/** The cluster that an owner adds resources to. */
const base: readonly Subject[] = [
  { ...cluster, inputs: { adminCidrs: ["203.0.113.7/32"] } },
  ...compliantCluster.slice(1),
  manifest(
    "gateway.networking.k8s.io/v1:Gateway",
    "shared",
    {
      metadata: { annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } },
      spec: {
        listeners: [
          { name: "http", protocol: "HTTP", port: 80 },
          {
            name: "www",
            protocol: "HTTPS",
            port: 443,
            hostname: "www.example.org",
            tls: { certificateRefs: [{ name: "www-tls" }] },
          },
        ],
      },
    },
    "gateway",
  ),
];

setCurrentStack({
  ...currentStack(),
  statedNodes: compliantCluster.map(({ name }) => ({ name, cores: 4, memoryMiB: 8_192 })),
});

const limits = { resources: { limits: { memory: "64Mi" } } };
const container = { name: "c", image: "ghcr.io/me/app:1.2.3", ...limits };
const app = (podSpec: object = {}, own: object = {}, name = "app"): Subject =>
  deployment(
    name,
    { containers: [{ ...container, ...own }], ...podSpec },
    { strategy: { type: "Recreate" } },
  );
const bastion = (inputs: Readonly<Record<string, unknown>>): Subject => ({
  type: "hcloud:index/server:Server",
  name: "bastion",
  inputs: { serverType: "cpx21", location: "ash", ...inputs },
});
const route = (parent: object, host = "www.example.org"): Subject =>
  manifest(
    "gateway.networking.k8s.io/v1:HTTPRoute",
    "app",
    {
      spec: {
        parentRefs: [{ name: "shared", namespace: "gateway", ...parent }],
        hostnames: [host],
      },
    },
    "apps",
  );
const galera = (replicas: number): Subject =>
  mariaDb({
    replicas,
    ...limits,
    galera: {
      enabled: true,
      agent: limits,
      initContainer: limits,
      initJob: limits,
      recovery: { job: limits },
    },
    podDisruptionBudget: { maxUnavailable: 1 },
    storage: { size: "1Gi", storageClassName: "local-path" },
    affinity: { antiAffinityEnabled: true, ...requiring(hostnames("vps-0", "vps-1", "worker-0")) },
  });

/** Names of the rules that refuse a program, and of those that only advise. */
async function verdictOn(resources: readonly Subject[]): Promise<{
  readonly refused: readonly string[];
  readonly advised: readonly string[];
}> {
  const reportingRules: (typeof rules)[number][] = [];
  for (const rule of rules.filter(({ name }) => !name.startsWith("monthly-cost-is-shown"))) {
    const { violations } = await violationsOf(rule, [...base, ...resources]);
    if (violations.length > 0) reportingRules.push(rule);
  }
  const at = (level: string): readonly string[] =>
    reportingRules.filter((rule) => rule.enforcementLevel === level).map(({ name }) => name);
  return { refused: at("mandatory"), advised: at("advisory") };
}

describe("an ordinary resource of an owner", () => {
  it.each<{ readonly of: string; readonly add: readonly Subject[]; readonly advised?: string }>([
    { of: "a workload that depends on nothing", add: [app()] },
    ...["9f2c1e7", "main-9f2c1e7", "1842", "2026-12-01"].map((tag) => ({
      of: `an image of the CI with the tag ${tag}`,
      add: [app({}, { image: `ghcr.io/me/app:${tag}` })],
    })),
    { of: "the image tag latest", add: [app({}, { image: "a/b" })], advised: "images-are-pinned" },
    ...["kube-prometheus-stack", "metrics-server", "nextcloud"].map((chart) => ({
      of: `the chart ${chart}`,
      add: [release(chart)],
      advised: "charts-are-known",
    })),
    {
      of: "a helm.v4.Chart, which registers without inputs",
      add: [
        { type: "kubernetes:helm.sh/v4:Chart", name: "c", inputs: {} },
        { ...app(), parent: { type: "kubernetes:helm.sh/v4:Chart", name: "c" } },
      ],
    },
    {
      of: "a Secret from `pulumi config set --secret`",
      add: [manifest("core/v1:Secret", "s", { stringData: { password: "encrypted there" } })],
    },
    {
      of: "an ExternalSecret that refreshes every hour",
      add: [
        manifest("external-secrets.io/v1:ExternalSecret", "s", { spec: { refreshInterval: "1h" } }),
      ],
    },
    {
      of: "a static NFS volume",
      add: [
        manifest("core/v1:PersistentVolume", "films", {
          spec: { storageClassName: "nfs", nfs: { server: "10.2.0.5", path: "/films" } },
        }),
        claim("films", { ...claimSpec("nfs", "1Ti", ["ReadWriteMany"]), volumeName: "films" }),
        app(mounting("films")),
      ],
    },
    {
      of: "a server that is no node, with cloud-init, SSH and ICMP",
      add: [
        firewall("bastion", [opening(undefined, "icmp"), opening("22", "tcp", ["203.0.113.7/32"])]),
        bastion({ userData: "#cloud-config", sshKeys: ["me"] }),
      ],
    },
    {
      of: "a floating IP",
      add: [{ type: "hcloud:index/floatingIp:FloatingIp", name: "ip", inputs: { type: "ipv4" } }],
    },
    {
      of: "Grafana's chart without limits",
      add: [release("grafana", onSite("home"))],
      advised: "containers-have-memory-limits",
    },
    {
      of: "a disabled part of a chart",
      add: [release("nextcloud", { redis: { enabled: false, nodeSelector: { disk: "ssd" } } })],
      advised: "charts-are-known",
    },
    { of: "a memory limit of the pod", add: [app(limits, { resources: {} })] },
    {
      of: "a third VPS as a worker in another location",
      add: [node("vps-2", { role: "worker", address: "5.78.1.1" })],
    },
    {
      of: "a volume of the site of its pod",
      add: [claim("d", claimSpec("proxmox")), app({ ...onSite("home"), ...mounting("d") })],
    },
    { of: "a route of its TLS listener", add: [route({ sectionName: "www" })] },
    { of: "three members on three nodes", add: [galera(3)] },
  ])("passes: $of", async ({ add, advised }) => {
    const verdict = await verdictOn(add);

    expect(verdict).toEqual({ refused: [], advised: advised?.split(" ") ?? [] });
  });
});

describe("a message about a release", () => {
  it.each([
    { rule: containersHaveMemoryLimits, key: "values.resources.limits.memory" },
    { rule: singleWritersAreRecreated, key: "values.strategy.type: Recreate" },
    { rule: claimsNameTheirClass, key: "values.persistence.storageClass" },
    { rule: heavyServicesStayAtHome, key: "values.nodeSelector" },
  ])("names the key of the chart: $key", async ({ rule, key }) => {
    const { violations } = await violationsOf(rule, [release("gitea")]);

    expect(violations.join("\n")).toContain(`Fix: set ${key}`);
  });
});

it("offers one more address for a port that another client may use", async () => {
  const [first, second] = ["22/tcp from 192.0.2.1/32", "22/tcp from 192.0.2.2/32"];
  const resources = [...base, firewall("jump", [opening("22", "tcp", ["192.0.2.2/32"])])];
  const { violations } = await violationsOf(openPortsAreAllowlisted, resources, {
    openPorts: [first],
  });

  expect(violations.join()).toContain(JSON.stringify({ openPorts: [first, second] }));
});

describe("a danger that an owner adds", () => {
  it.each<{ readonly of: string; readonly add: readonly Subject[]; readonly rule: string }>([
    {
      of: "a selector that matches no node in a chart outside of the catalogue",
      add: [release("nextcloud", { redis: { nodeSelector: { disk: "ssd" } } })],
      rule: "pods-can-be-scheduled",
    },
    {
      of: "a volume of the other site in a chart outside of the catalogue",
      add: [release("nextcloud", { ...onSite("vps"), persistence: { storageClass: "proxmox" } })],
      rule: "storage-belongs-to-its-site",
    },
    {
      of: "large servers in Europe",
      add: ["cpx42", "ccx33"].map((serverType) => bastion({ serverType, location: "fsn1" })),
      rule: "monthly-cost-is-within-budget",
    },
    { of: "five members on three nodes", add: [galera(5)], rule: "quorum-members-are-odd" },
    {
      of: "a dearer server type with the old order date",
      add: [
        bastion({
          serverType: "cpx41",
          backups: true,
          labels: { "hybrid.cluster/ordered-on": "2026-01-03" },
        }),
        bastion({ serverType: "cpx31" }),
      ],
      rule: "monthly-cost-is-within-budget",
    },
    {
      of: "a control plane at home without protection",
      add: [
        {
          type: "proxmoxve:index/vmLegacy:VmLegacy",
          name: "home-0",
          inputs: { onBoot: true, deleteUnreferencedDisksOnDestroy: false },
          parent: node("home-0"),
        },
      ],
      rule: "servers-keep-their-machine",
    },
    ...[
      { of: "by its section", add: [route({ sectionName: "http" })] },
      { of: "without a section", add: [route({})] },
      { of: "by a host that no listener serves", add: [route({ sectionName: "www" }, "a.b.org")] },
    ].map(({ of, add }) => ({
      of: `a route without TLS ${of}`,
      add,
      rule: "published-names-have-certificates",
    })),
    {
      of: "an Ingress to the model server",
      add: [
        manifest("networking.k8s.io/v1:Ingress", "llm", {
          metadata: { annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } },
          spec: {
            tls: [{ hosts: ["a.example.org"] }],
            rules: [
              {
                host: "a.example.org",
                http: {
                  paths: [{ backend: { service: { name: "o", port: { number: 11434 } } } }],
                },
              },
            ],
          },
        }),
      ],
      rule: "model-server-is-behind-its-proxy",
    },
    {
      of: "a Service of type LoadBalancer",
      add: [manifest("core/v1:Service", "app", { spec: { type: "LoadBalancer" } })],
      rule: "load-balancers-are-served",
    },
    {
      of: "a node name with a claim",
      add: [claim("d", claimSpec("proxmox")), app({ nodeName: "worker-0", ...mounting("d") })],
      rule: "pods-can-be-scheduled",
    },
    {
      of: "a selector that matches no node",
      add: [app({ nodeSelector: { disktype: "ssd" } })],
      rule: "pods-can-be-scheduled",
    },
    {
      of: "a name server at home in a namespace of its own",
      add: [app(onSite("home"), { image: "docker.io/powerdns/pdns-auth-50:5.0.7" })],
      rule: "critical-services-stay-on-vps",
    },
    {
      of: "host access under the name of the network",
      add: [app({ hostNetwork: true }, {}, "cilium")],
      rule: "host-access-is-allowlisted",
    },
    {
      of: "host access in a YAML file",
      add: [
        {
          type: "kubernetes:yaml:ConfigGroup",
          name: "bundle",
          inputs: { objs: [app({ hostNetwork: true }).inputs] },
        },
      ],
      rule: "host-access-is-allowlisted",
    },
    {
      // platform/stages/custom.ts contains this text.
      of: "a Secret with a literal of the source in a component of the owner",
      add: [
        {
          ...manifest("core/v1:Secret", "s", { stringData: { password: "hetzner" } }),
          parent: { type: "hybrid:apps:Mine", name: "mine" },
        },
      ],
      rule: "secrets-come-from-components",
    },
    {
      of: "SSH that is open to everyone",
      add: [firewall("edge", [opening("22")])],
      rule: "open-ports-are-allowlisted",
    },
    {
      of: "a node's server without a firewall",
      add: [
        {
          ...server("vps-0", { deleteProtection: true, rebuildProtection: true }),
          protect: true,
          ignoreChanges: ["image", "userData", "sshKeys"],
          propertyDependencies: {},
        },
      ],
      rule: "servers-are-behind-managed-firewalls",
    },
  ])("is refused: $of", async ({ add, rule }) => {
    expect((await verdictOn(add)).refused).toContain(rule);
  });
});
