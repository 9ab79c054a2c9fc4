import {
  type Failure,
  failureImpact,
  failureImpactSummary,
} from "../../../config/model/cluster/failureImpact";
import fc from "../../support/properties";
import { topologyOf } from "../../../config/model/nodes/topology";
import { homeNode, prodNodes, vpsNode } from "../../support/settings";

const nodes = Object.values(prodNodes);
const vps = ["talos-vps-cp-0", "talos-vps-cp-1"] as const;
const home = ["talos-pve-cp-0", "talos-pve-worker-0", "talos-pve-gpu-0"];

/** The required impact of each failure. */
const table: readonly {
  failed: string;
  failure: Failure;
  etcd: number;
  up: boolean;
  ingress: readonly string[];
  database: [number, boolean];
  homePods: string;
}[] = [
  {
    failed: "no node",
    failure: {},
    etcd: 3,
    up: true,
    ingress: vps,
    database: [3, true],
    homePods: "managed",
  },
  {
    failed: "one VPS",
    failure: { nodes: [vps[0]] },
    etcd: 2,
    up: true,
    ingress: [vps[1]],
    database: [2, true],
    homePods: "managed",
  },
  {
    failed: "the other VPS",
    failure: { nodes: [vps[1]] },
    etcd: 2,
    up: true,
    ingress: [vps[0]],
    database: [2, true],
    homePods: "managed",
  },
  {
    failed: "both VPS",
    failure: { nodes: vps },
    etcd: 1,
    up: false,
    ingress: [],
    database: [1, false],
    homePods: "unmanaged",
  },
  {
    failed: "home",
    failure: { nodes: home },
    etcd: 2,
    up: true,
    ingress: vps,
    database: [2, true],
    homePods: "down",
  },
  {
    failed: "the home control plane",
    failure: { nodes: ["talos-pve-cp-0"] },
    etcd: 2,
    up: true,
    ingress: vps,
    database: [3, true],
    homePods: "managed",
  },
  {
    failed: "the home worker",
    failure: { nodes: ["talos-pve-worker-0"] },
    etcd: 3,
    up: true,
    ingress: vps,
    database: [2, true],
    homePods: "down",
  },
  {
    failed: "the link between the sites",
    failure: { siteLink: true },
    etcd: 2,
    up: true,
    ingress: vps,
    database: [2, true],
    homePods: "unmanaged",
  },
  {
    failed: "one VPS and the link",
    failure: { nodes: [vps[0]], siteLink: true },
    etcd: 1,
    up: false,
    ingress: [vps[1]],
    database: [1, false],
    homePods: "unmanaged",
  },
  {
    failed: "one VPS and the home control plane",
    failure: { nodes: [vps[0], "talos-pve-cp-0"] },
    etcd: 1,
    up: false,
    ingress: [vps[1]],
    database: [2, true],
    homePods: "unmanaged",
  },
  {
    failed: "the tunnel between the VPS",
    failure: { links: [vps] },
    etcd: 3,
    up: true,
    ingress: vps,
    database: [3, true],
    homePods: "managed",
  },
];

describe("failureImpact", () => {
  it.each(table)(
    "after the failure of $failed: $etcd etcd members, quorum $up, home pods $homePods",
    ({ failure, etcd, up, ingress, database, homePods }) => {
      const impact = failureImpact({ nodes }, failure);
      expect({
        etcd: impact.etcdMembers,
        up: impact.etcdHasQuorum,
        ingress: impact.ingressOn,
        dns: impact.dnsOn,
        database: [impact.databaseMembers, impact.databaseIsWritable],
        homePods: impact.homePods,
      }).toEqual({ etcd, up, ingress, dns: ingress, database, homePods });
    },
  );

  it("counts only the VPS with a name server as DNS", () => {
    const dns = { zones: [{}], nameServers: vps.slice(1).map((node) => ({ node })) };
    expect(failureImpact({ nodes, dns }, {}).dnsOn).toEqual(vps.slice(1));
  });

  it("returns no writable control plane without quorum", () => {
    expect(failureImpact({ nodes }, { siteLink: true }).writableOn).toEqual(vps);
    expect(failureImpact({ nodes }, { nodes: vps }).writableOn).toEqual([]);
  });

  it("returns no better result for more failures", async () => {
    const lost = fc.subarray(nodes.map(({ name }) => name));
    await fc.assert(
      fc.property(lost, lost, fc.boolean(), (some, more, siteLink) => {
        const less = failureImpact({ nodes }, { nodes: some });
        const worse = failureImpact({ nodes }, { nodes: [...some, ...more], siteLink });
        expect(worse.etcdMembers).toBeLessThanOrEqual(less.etcdMembers);
        expect(worse.databaseMembers).toBeLessThanOrEqual(less.databaseMembers);
        expect(less.etcdHasQuorum || !worse.etcdHasQuorum).toBe(true);
      }),
    );
  });

  it("reports quorum if and only if a majority of control planes runs", async () => {
    const members = [vpsNode({ name: "a" }), vpsNode({ name: "b" }), vpsNode({ name: "c" })].concat(
      [vpsNode({ name: "d" }), vpsNode({ name: "e" })],
    );
    await fc.assert(
      fc.property(fc.subarray(members.map(({ name }) => name)), (lost) => {
        expect(failureImpact({ nodes: members }, { nodes: lost }).etcdHasQuorum).toBe(
          lost.length <= 2,
        );
      }),
    );
  });
});

describe("the quorum of the topology", () => {
  const quorumNodes = (all: typeof nodes) => topologyOf({ nodes: all }).quorum;

  it("returns two VPS and one home worker without a GPU", () => {
    expect(quorumNodes(nodes).map(({ name }) => name)).toEqual([...vps, "talos-pve-worker-0"]);
    expect(quorumNodes([...nodes, homeNode({ name: "another" })])).toHaveLength(3);
    const gpuWithVolume = { ...prodNodes.homeGpu0, localPathGiB: 40 };
    expect(quorumNodes([gpuWithVolume, ...nodes])).not.toContain(gpuWithVolume);
  });

  it("keeps the nodes of a hybrid cluster if further nodes are appended", async () => {
    const anyNode = fc
      .record({ isVps: fc.boolean(), isWorker: fc.boolean(), localPathGiB: fc.constantFrom(0, 40) })
      .map(({ isVps, isWorker, localPathGiB }) => (name: string) => {
        const role = isWorker ? "worker" : "controlplane";
        return isVps
          ? vpsNode({ name, role, localPathGiB })
          : homeNode({ name, role, localPathGiB });
      });
    await fc.assert(
      fc.property(
        fc.array(anyNode, { maxLength: 8 }),
        fc.array(anyNode, { maxLength: 3 }),
        (before, more) => {
          const added = [...before, ...more].map((make, index) => make(`node-${index}`));
          const all = [...nodes, ...added];
          const first = quorumNodes(all.slice(0, nodes.length + before.length)).map(
            ({ name }) => name,
          );
          const then = quorumNodes(all);
          expect(then.map(({ name }) => name)).toEqual(expect.arrayContaining(first));
          expect(new Set(then).size).toBe(then.length);
          expect(then.filter(({ site }) => site === "vps").length).toBeLessThanOrEqual(2);
          expect(then.filter(({ site }) => site === "home").length).toBeLessThanOrEqual(1);
        },
      ),
    );
  });

  it("returns the nodes with quorumMember in any order of the stack file", async () => {
    const marked = nodes.map((node) =>
      node.localPathGiB > 0 ? { ...node, quorumMember: true } : node,
    );
    const more = [vpsNode({ name: "a" }), vpsNode({ name: "z" }), homeNode({ name: "b" })];
    const inventory = fc.shuffledSubarray([...marked, ...more], { minLength: 8, maxLength: 8 });
    await fc.assert(
      fc.property(inventory, (shuffled) => {
        const names = quorumNodes(shuffled).map(({ name }) => name);
        expect(names).toEqual([...vps, "talos-pve-worker-0"]);
      }),
    );
  });
});

test("failureImpactSummary describes the failure of each node, each site and the connection", () => {
  expect(failureImpactSummary({ nodes })).toMatchObject({
    "talos-vps-cp-0":
      "cluster up; ingress on talos-vps-cp-1; services of three members keep quorum; home pods managed",
    "every VPS":
      "cluster DOWN; ingress DOWN; services of three members LOSE quorum; home pods unmanaged",
    home: "cluster up; ingress on talos-vps-cp-0, talos-vps-cp-1; services of three members keep quorum; home pods down",
    "the link between the sites":
      "cluster up; ingress on talos-vps-cp-0, talos-vps-cp-1; services of three members keep quorum; home pods unmanaged",
  });
  expect(Object.keys(failureImpactSummary({ nodes }))).toHaveLength(nodes.length + 3);
});
