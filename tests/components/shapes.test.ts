import { parse, parseAllDocuments } from "yaml";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { vendorProviders } from "../../components/talosNode/machines/vendorProviders";
import { isList, isObject, type Json, valueAt } from "../../base/json";
import { siteLabelKey } from "../../config/names/siteLabel";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { exampleSections, recordStack, type Sections } from "../support/featureExamples";
import { everything, ProgramGraph } from "../support/programGraph";
import { homeNode, merged, prodNodes, settingsInput, vpsNode } from "../support/settings";

const atHome = (index: number, more: object = {}) =>
  homeNode({
    name: `home-${index}`,
    role: "controlplane",
    workloads: true,
    address: `10.2.1.${index}`,
    vmId: 100 + index,
    ...more,
  });
const onVps = (index: number, more: object = {}) =>
  vpsNode({ name: `vps-${index}`, serverType: "cpx51", ...more });

const apps = [
  { use: "website", hostname: "www.example.org" },
  { use: "gitea", hostname: "git.example.org", ports: [{ port: 2222, publish: true }] },
];
const { cluster, vault } = everything;
const examples = Object.values(features).map((feature) => exampleSections(features, feature));
const stack = (overrides: object): Sections =>
  settingsInput(
    [...examples, overrides].reduce((all: object, one) => ({ ...all, ...one }), {
      cluster,
      vault,
      apps,
      dns: undefined,
      inference: undefined,
      gateway: undefined,
    }),
  );
const withoutHome = { sites: undefined };
const address = "10.2.0.80";

const shapes = {
  home: stack({ nodes: [1, 2, 3].map((index) => atHome(index)), gateway: { address } }),
  vps: stack({
    ...withoutHome,
    nodes: [1, 2, 3].map((index) => onVps(index)),
    dns: { nameServers: [1, 2].map((n) => ({ host: `ns${n}.example.org`, node: `vps-${n}` })) },
  }),
  entry: stack({
    nodes: [atHome(1), atHome(2), atHome(3), onVps(1, { role: "worker", localPathGiB: 0 })],
  }),
  oneVps: stack({ ...withoutHome, nodes: [onVps(1)] }),
  oneVm: stack({ nodes: [atHome(1)] }),
} as const;
type Shape = keyof typeof shapes;

async function graphOf(sections: Sections): Promise<ProgramGraph> {
  const { requests } = await recordStack(sections, features);
  return new ProgramGraph(requests.filter(({ kind }) => kind === "inputs"));
}

const graphs = new Map<Shape, ProgramGraph>();
beforeAll(async () => {
  for (const shape of Object.keys(shapes) as Shape[])
    graphs.set(shape, await graphOf(shapes[shape]));
});

/** The inputs of the resources whose type ends like this. */
const inputsIn = (graph: ProgramGraph | undefined, type: string): readonly Json[] =>
  (graph?.resources ?? [])
    .filter((one) => one.type.endsWith(type))
    .map(({ properties }) => properties as Json);
const inputs = (shape: Shape, type: string): readonly Json[] => inputsIn(graphs.get(shape), type);
const release = (shape: Shape, name: string): Json | undefined =>
  valueAt(
    inputs(shape, ":Release").find((one) => valueAt(one, "name") === name),
    "values",
  );

/** Each site that a node selector or a node affinity names. */
function selectedSites(value: Json | undefined): readonly Json[] {
  if (isList(value)) return value.flatMap(selectedSites);
  if (!isObject(value)) return [];
  const own = value["key"] === siteLabelKey ? value["values"] : value[siteLabelKey];
  const below = Object.values(value).flatMap(selectedSites);
  if (own === undefined) return below;
  return isList(own) ? [...own, ...below] : [own, ...below];
}

function settingsOf(sections: Sections) {
  const { settings, problems } = validate(sections, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const rendered = (sections: Sections, name: string): string =>
  renderedFiles(settingsOf(sections)).find((file) => file.name === name)?.text ?? "";
const machineConfig = (sections: Sections, node: string): readonly unknown[] =>
  parseAllDocuments(rendered(sections, `nodes/${node}.yaml`)).map((one) => one.toJS() as Json);

describe.each([
  ["home", "home", /hcloud/],
  ["oneVm", "home", /hcloud/],
  ["vps", "vps", /proxmox/],
  ["oneVps", "vps", /proxmox/],
] as const)("the shape %s", (shape, site, otherVendor) => {
  it("has no resource and no file of the other vendor", () => {
    const resources = graphs.get(shape)?.resources ?? [];
    const files = renderedFiles(settingsOf(shapes[shape]));
    const names = [
      ...resources.flatMap(({ type, name }) => [type, name]),
      ...files.map(({ name }) => name),
    ];
    // This admission policy has the name of the pack's rule, which is about all block volumes.
    const own = names.filter((name) => !name.includes("proxmox-claims-have-one-writer"));
    expect(own.filter((name) => otherVendor.test(name))).toEqual([]);
  });

  it("places every pod at its only site", () => {
    expect(new Set(inputs(shape, "").flatMap(selectedSites))).toEqual(new Set([site]));
  });

  it("has the volumes of applications in the default class", () => {
    const classes = inputs(shape, ":PersistentVolumeClaim").map((one) =>
      valueAt(one, "spec", "storageClassName"),
    );
    expect(new Set(classes)).toEqual(new Set([site === "vps" ? "hcloud-volumes" : "proxmox"]));
    const driver = release(shape, site === "vps" ? "hcloud-csi" : "proxmox-csi-plugin");
    expect(JSON.stringify(driver)).toMatch(/is-default-class":"true"|defaultStorageClass":true/);
  });
});

it("keeps the types and names of all resources when one node becomes three, or gets a VPS", () => {
  const ids = (shape: Shape): readonly string[] =>
    (graphs.get(shape)?.resources ?? [])
      // Only a wait, which Helm does itself for two pods. Its deletion changes nothing.
      .filter(({ name }) => !/-(cilium-operator|authentik-server)-rollout$/.test(name))
      .map(({ type, name, options }) => `${options?.parent}/${type}::${name}`);
  expect(ids("oneVps").filter((id) => !ids("vps").includes(id))).toEqual([]);
  // With a VPS, the cluster's host names resolve by public DNS.
  const kept = ids("oneVm").filter((id) => !id.endsWith("-own-names"));
  expect(ids("entry")).toEqual(expect.arrayContaining(kept));
});

it("reports code that reads the provider of a site without nodes", () => {
  const providers = vendorProviders({ ...settingsOf(shapes.oneVps), nodes: [] }, {} as never);
  expect(() => providers.home).toThrow(/no node with 'site: home'.*providers\.home/);
});

it("runs the Proxmox CSI controller on a GPU node if home has no other node", () => {
  const values = (sections: Sections): unknown =>
    parse(rendered(sections, "platform/proxmox-csi.yaml"));
  expect(
    values(stack({ nodes: [onVps(1), onVps(2), onVps(3), prodNodes.homeGpu0] })),
  ).toHaveProperty(
    "tolerations",
    expect.arrayContaining([expect.objectContaining({ key: "nvidia.com/gpu" })]),
  );
  expect(values(shapes.home)).not.toHaveProperty("tolerations");
});

describe("one node", () => {
  it.each(["oneVps", "oneVm"] as const)(
    "%s has no second replica and no disruption budget",
    (shape) => {
      const values = JSON.stringify(inputs(shape, ":Release"));
      expect(values).not.toMatch(/"replica(s|Count)":[2-9]|isruptionBudget":\{"enabled":true/);
      expect(JSON.stringify(inputs("vps", ":Release"))).toMatch(
        /isruptionBudget":\{"enabled":true/,
      );
    },
  );

  it("initializes Vault without waiting for other servers, which can join it later", () => {
    const servers = (shape: Shape) =>
      /for server in ([^;]*);/.exec(JSON.stringify(inputs(shape, ":ConfigMap")))?.[1]?.split(" ");
    expect(servers("oneVps")).toEqual(["https://openbao-0.openbao-internal:8200"]);
    expect(servers("vps")).toHaveLength(3);
    const raft = (shape: Shape) => valueAt(release(shape, "openbao"), "server", "ha", "raft");
    expect(raft("oneVps")).toEqual(raft("vps"));
  });

  it("lets applications and operators run on a control plane at home", () => {
    expect(
      JSON.stringify([inputs("oneVm", ":Deployment"), inputs("oneVm", ":Release")]),
    ).not.toContain("DoesNotExist");
    expect(rendered(shapes.oneVm, "nodes/home-1.yaml")).toContain(
      "allowSchedulingOnControlPlanes: true",
    );
  });

  it("publishes ports at the address of the node", () => {
    const addresses = inputs("oneVm", ":Service").flatMap(
      (one) => valueAt(one, "spec", "externalIPs") ?? [],
    );
    // Gitea and remote access.
    expect(addresses).toEqual(["10.2.1.1", "10.2.1.1"]);
  });
});

describe("a VPS as the entry", () => {
  it("runs the Gateway on the VPS, and the operators at home", () => {
    const cilium = release("entry", "cilium");
    expect(selectedSites(valueAt(cilium, "gatewayAPI"))).toEqual(["vps"]);
    expect(selectedSites(valueAt(cilium, "operator"))).toEqual(["home"]);
    const pinned = inputs("entry", ":Release").filter((one) => selectedSites(one).includes("vps"));
    expect(new Set(pinned.map((one) => valueAt(one, "name")))).toEqual(
      new Set(["cilium", "hcloud-csi"]),
    );
  });

  it("drops traffic to a peer that is down", () => {
    expect(rendered(shapes.entry, "nodes/home-1.yaml")).toContain("allowDownPeerBypass: false");
  });

  it("takes etcd snapshots on control planes that run no workloads", async () => {
    const controlPlanes = [1, 2, 3].map((n) => atHome(n, { workloads: false, localPathGiB: 0 }));
    const workers = [4, 5].map((n) => atHome(n, { role: "worker", workloads: undefined }));
    const graph = await graphOf(
      stack({ nodes: [...controlPlanes, ...workers, onVps(1, { role: "worker" })] }),
    );
    const job = graph.one("CronJob", "hybrid-etcd-job").properties as Json;
    expect(valueAt(job, "spec", "jobTemplate", "spec", "template", "spec")).toMatchObject({
      nodeSelector: { [siteLabelKey]: "home" },
      tolerations: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
    });
  });
});

describe("a cluster at home", () => {
  it("announces the address of the Gateway, and publishes ports there", () => {
    expect(release("home", "cilium")).toMatchObject({
      l2announcements: { enabled: true },
      gatewayAPI: { hostNetwork: { enabled: false } },
    });
    const serviceSelector = { matchLabels: { "io.kubernetes.service.namespace": "gateway" } };
    expect(inputs("home", ":CiliumLoadBalancerIPPool")).toMatchObject([
      { spec: { blocks: [{ start: address, stop: address }], serviceSelector } },
    ]);
    expect(inputs("home", ":CiliumL2AnnouncementPolicy")).toMatchObject([
      { spec: { loadBalancerIPs: true, serviceSelector } },
    ]);
    expect(
      inputs("home", ":Service").flatMap((one) => valueAt(one, "spec", "externalIPs") ?? []),
    ).toEqual([address, address]);
    expect(inputs("oneVm", ":CiliumLoadBalancerIPPool")).toEqual([]);
  });

  it("starts without a time server and without the discovery service", () => {
    expect(machineConfig(shapes.home, "home-1")).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: "TimeSyncConfig", bootTimeout: "2m0s" }),
        expect.objectContaining({ kind: "KubeSpanConfig", allowDownPeerBypass: true }),
      ]),
    );
  });

  it("uses the owner's discovery service", () => {
    const endpoint = "https://discovery.example.org:3000/";
    const own = merged(shapes.home, { cluster: { discoveryEndpoint: endpoint } }) as Sections;
    expect(machineConfig(own, "home-1")[1]).toMatchObject({
      cluster: { discovery: { registries: { service: { endpoint } } } },
    });
  });

  it("trusts a proxy, and keeps TLS by default", () => {
    const proxied = { ...shapes.home, gateway: { address, proxy: { hops: 2 } } };
    expect(parse(rendered(proxied, "platform/cilium.yaml"))).toMatchObject({
      gatewayAPI: { xffNumTrustedHops: 2 },
    });
    expect(rendered(proxied, "platform/gateway.yaml")).toContain("protocol: HTTPS");
  });

  it("serves plain HTTP to a proxy that terminates TLS", async () => {
    // Tenants have listeners of their own.
    const { tenants: _tenants, selfService: _selfService, ...home } = shapes.home;
    const graph = await graphOf({ ...home, gateway: { address, proxy: { tls: false } } });
    expect(inputsIn(graph, ":Gateway")).toMatchObject([
      {
        metadata: { annotations: { "hybrid.cluster/tls-at-proxy": "true" } },
        spec: { listeners: [{ name: "http" }] },
      },
    ]);
    const routes = inputsIn(graph, ":HTTPRoute");
    expect(routes.length).toBeGreaterThanOrEqual(apps.length);
    expect(routes).toMatchObject(
      routes.map(() => ({ spec: { parentRefs: [{ sectionName: "http" }] } })),
    );
    expect(JSON.stringify(routes)).not.toContain("RequestRedirect");
  });
});
