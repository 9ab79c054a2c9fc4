import type { ClusterMap } from "../../../cli/commands/map/model";
import { clusterMap, mapPage } from "../../../cli/commands/map/page";
import { openPorts } from "../../../cli/commands/map/ports";
import { scenariosOf } from "../../../cli/commands/map/scenarios";
import type { Node, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { failureImpact, failuresOf } from "../../../config/model/cluster/failureImpact";
import { totalEuros } from "../../../config/model/cost/bill";
import { root } from "../../../base/root";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { loadSettings } from "../../support/loadSettings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { settings as heldSettings } from "../../support/settings";
import { completeText, exampleInput, exampleNames } from "../../support/examples";
import { exampleSections, type Sections } from "../../support/featureExamples";

function stack(example: string, sections: Sections = {}): Settings {
  const { settings, problems } = validate({ ...exampleInput(example), ...sections }, features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const app = (name: string, site: string, more: object = {}) => ({
  name,
  site,
  image: "registry.example.org/app:1.0.0",
  port: 8080,
  user: 1_000,
  ...more,
});

/** What a failure does to a workload, as `<state>: <reason>`. */
function outcome(map: ClusterMap, id: string, name: string): string {
  const index = map.workloads.findIndex((one) => one.name === name);
  const found = scenariosOf(map).find((one) => one.id === id)?.workloads[index];
  return `${found?.state}: ${found?.reason}`;
}

describe.each(exampleNames)("the example %s", (name) => {
  it("has the failures of the preview, with the same quorum and ingress", () => {
    const settings = stack(name);
    const scenarios = scenariosOf(clusterMap(settings));
    for (const { failure } of failuresOf(settings)) {
      const { etcdHasQuorum, ingressOn, databaseIsWritable } = failureImpact(settings, failure);
      const own = scenarios.find(
        (one) =>
          String([one.failure.nodes, one.failure.siteLink]) ===
          String([failure.nodes, failure.siteLink]),
      );
      const works = (service: string): boolean | undefined =>
        own?.services.some((one) => one.name === service && one.state !== "down");
      expect(["Kubernetes API", "Ingress", "Vault"].map(works)).toEqual([
        etcdHasQuorum,
        ingressOn.length > 0,
        databaseIsWritable,
      ]);
    }
  });

  it.each(Object.entries(features))("gives each pod of the feature %s a node", (key, feature) => {
    const map = clusterMap(stack(name, exampleSections(features, feature)));
    // The scan is a job, the pods of tenants are not in the stack file, and the others need an application.
    const hasPods = !["scan", "tenants", "gitlabCi", "devices"].includes(key);
    expect(map.workloads.some(({ section }) => section === key)).toBe(hasPods);
    expect(scenariosOf(map)[0]?.workloads.filter(({ state }) => state !== "up")).toEqual([]);
  });
});

describe("the estimate", () => {
  const apps = [
    app("pair", "vps", { replicas: 2, memoryMiB: 32 }),
    app("single", "vps", { memoryMiB: 32 }),
    app("disk", "vps", { memoryMiB: 32, volumes: { "/data": 5 } }),
    app("public", "home", { hostname: "a.example.org" }),
    app("private", "home", { hostname: "b.home.example.org", access: "home" }),
    app("caller", "vps", { memoryMiB: 32, calls: ["public"] }),
    app("shared-db", "home", { database: "postgres" }),
    app("own-db", "home", { database: { site: "home" } }),
  ];
  const map = clusterMap(stack("hybrid", { apps }));
  const ownNode = (name: string): string =>
    `node-${map.workloads.find((one) => one.name === name)?.pods[0]?.node}`;

  it.each([
    ["pair", ownNode("pair"), "degraded: 1 of 2 pods up"],
    ["single", ownNode("single"), "moves: on another node, after 5 minutes"],
    ["disk", ownNode("disk"), "down: volume attached to a failed node"],
    ["public", "node-home-1", "down: no other node fits"],
    ["public", "link", "down: running, but unreachable for clients"],
    ["public", "site-vps", "down: running, but unreachable for clients"],
    ["private", "site-vps", "up: "],
    ["caller", "host-pve", "degraded: cannot reach public"],
    ["own-db", "site-vps", "up: "],
    ["PostgreSQL own-db-db", "node-home-1", "down: volume attached to a failed node"],
    ["PostgreSQL", "site-vps", "down: no quorum"],
    ["Vault", "site-vps", "down: no quorum"],
    ["Vault", "link", "degraded: 2 of 3 pods up"],
  ])("says for %s without %s: %s", (name, id, expected) => {
    expect(outcome(map, id, name)).toBe(expected);
  });

  it("counts only the VPS that have a name server", () => {
    const services = scenariosOf(clusterMap(stack("vps"))).find(
      ({ id }) => id === "node-vps-2",
    )?.services;
    expect(services).toContainEqual({ name: "DNS", state: "up", reason: "2 of 2 servers up" });
  });

  it("has the cost that the preview prints, and the volumes of applications", () => {
    const prod = clusterMap(loadSettings(root, "prod", features));
    expect(totalEuros(prod.bill.lines).toFixed(2)).toBe("150.98");
    expect(map.bill.lines.map(({ item }) => item)).toContain("volume of disk (10 GB)");
    const own = clusterMap(stack("one-vps", { policy: { serverEuros: { "cx33 in fsn1": 100 } } }));
    expect(own.bill.lines[0]?.monthlyEuros).toBe(100);
  });

  it("opens the APIs of a VPS only to administrators", () => {
    const open = openPorts(map.settings).filter(({ clients }) => clients === "Internet");
    expect(open.map(({ port }) => port).sort()).toEqual([
      "443/tcp",
      "51820/udp",
      "53/tcp",
      "53/udp",
      "80/tcp",
    ]);
  });
});

describe("the map of a cluster", () => {
  const ready = (status: string) => [{ type: "Ready", status }];
  const node = (name: string, status = "True"): Node => ({
    metadata: { name, labels: { site: name.slice(0, -2) } },
    status: { conditions: ready(status), allocatable: { memory: "4Gi" } },
  });
  const pod = (name: string, nodeName: string, memory: string, kind = "ReplicaSet"): Pod => ({
    metadata: {
      name,
      namespace: "team",
      ownerReferences: [{ controller: true, kind, name: `${name}-5f6d` }],
    },
    spec: {
      nodeName,
      nodeSelector: { site: "vps" },
      containers: [{ resources: { requests: { memory } } }],
    },
    status: { conditions: ready("True") },
  });
  const pods = [
    pod("small", "vps-0", "1Gi"),
    pod("large", "vps-0", "2Gi"),
    pod("other", "vps-1", "2Gi"),
    pod("job", "vps-1", "1Gi", "Job"),
  ];
  const mapWith = (...nodes: Node[]): ClusterMap =>
    clusterMap(stack("hybrid", { apps: [app("new", "vps")] }), {
      nodes: ["vps-0", "vps-1", "home-1"].map((name) => node(name)).concat(nodes),
      pods,
      volumes: [],
    });

  it("moves pods only while a node that fits has memory", () => {
    const map = mapWith(node("home-0"));
    expect(map.workloads.map(({ name }) => name)).toEqual([
      "team/small",
      "team/large",
      "team/other",
      "new",
    ]);
    expect(outcome(map, "node-vps-0", "team/small")).toMatch(/^moves/);
    expect(outcome(map, "node-vps-0", "team/large")).toBe("down: no other node has enough memory");
    expect(outcome(map, "now", "new")).toBe("down: no pod is ready");
  });

  it("takes each workload in the namespace of an entry without pods for that entry", () => {
    const apps = [{ name: "team", site: "vps", workloads: "external" }];
    const cluster = { nodes: [node("vps-0"), node("vps-1")], pods, volumes: [] };
    expect(clusterMap(stack("hybrid", { apps }), cluster).workloads).toMatchObject(
      ["small", "large", "other"].map((name) => ({ name: `team/${name}`, app: "team" })),
    );
  });

  it("adds each failure to that of a node that is already down", () => {
    const map = mapWith(node("home-0", "Unknown"), node("extra-0"));
    expect(outcome(map, "node-vps-0", "team/small")).toBe(
      "down: no restart without the Kubernetes API",
    );
    expect(mapPage(map)).toMatch(/lacks them: the nodes extra-0.*>not ready</s);
  });
});

it("keeps the owner's text as text, and contains no value of an application", () => {
  const description = `</td><script>"'&`;
  const network = {
    adminCidrs: ["203.0.113.7/32"],
    publishedPorts: [
      { protocol: "tcp", port: 80, description },
      { protocol: "tcp", port: 443, description },
    ],
  };
  const apps = [app("a", "vps", { env: { TOKEN: "not-for-the-map" } })];
  const page = mapPage(clusterMap(stack("one-vps", { network, apps })));
  expect(page).toContain("<td>&#60;/td&#62;&#60;script&#62;&#34;&#39;&#38;</td>");
  expect(page).not.toContain("not-for-the-map");
});

describe("the page of the complete hybrid example", () => {
  const map = clusterMap(parseSettings(completeText("hybrid"), "", undefined, root, features));
  const page = mapPage(map);

  it("counts the applications that are down", () => {
    const tile = (id: string) =>
      scenariosOf(map)
        .find((one) => one.id === id)
        ?.services.find(({ name }) => name === "Applications");
    const { length } = map.settings.apps;
    expect(tile("site-home")).toMatchObject({
      state: "down",
      reason: `${length - 1} of ${length} apps down`,
    });
    expect(tile("now")?.reason).toBe(`${length} of ${length} apps up`);
  });

  it("gives a volume only to the workloads of a chart that claim one", () => {
    const withVolume = map.workloads.filter(
      ({ section, pods }) => section === "harbor" && pods.some(({ hasVolume }) => hasVolume),
    );
    expect(withVolume.map(({ name }) => name)).toEqual(["harbor-registry", "harbor-redis"]);
  });

  it("names Harbor and Flux, and not their pods", () => {
    expect(page).toMatch(/>Harbor <small>×\d/);
    expect(page).not.toMatch(/harbor-core|kustomize-controller|gitea-db/);
  });

  it("links host names, but no wildcard", () => {
    expect(page).toContain('<a href="https://git.example.org/" rel="noreferrer">');
    const wildcard = mapPage(
      clusterMap(stack("hybrid", { gateway: { hostnames: ["*.example.org"] } })),
    );
    expect(wildcard).toContain('<th scope="row">*.example.org</th>');
  });

  it("prices a server that the state lacks as a new order, whatever orderedOn says", () => {
    const outputs = { name: "talos-vps-cp-0", serverType: "cpx31" };
    const state = [{ urn: "", type: "hcloud:index/server:Server", outputs }];
    const { bill } = clusterMap(heldSettings(), undefined, [], state);
    expect(totalEuros(bill.lines).toFixed(2)).toBe("101.49");
  });

  it("has the cost with new servers beside their held price", () => {
    const held = clusterMap(heldSettings());
    expect(held.eurosIfNew).toBeGreaterThan(2 * totalEuros(held.bill.lines));
    expect(mapPage(held)).toContain("with new ones, the total is");
    expect(clusterMap(stack("hybrid")).eurosIfNew).toBeUndefined();
  });
});
