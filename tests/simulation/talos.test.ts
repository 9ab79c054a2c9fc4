import { readDesired } from "../../simulation/desired";
import { networkSettings } from "../../simulation/network/network";
import { type Outage, Outages } from "../../simulation/outages";
import { logPower } from "../../simulation/powerLog";
import { changeSetting } from "../../simulation/settings";
import { TalosFaults } from "../../simulation/talos/faults";
import { type Cluster, etcdEvents, recordsOf } from "../../simulation/talos/records";
import { updateRecords } from "../../simulation/talos/updateRecords";
import {
  type Authority,
  newAuthority,
  type NodeKey,
  nodeKeys,
  nodes,
  TalosWorld,
} from "./talosWorld";

let authority: Authority;
let world: TalosWorld;
beforeAll(async () => {
  authority = await newAuthority();
});
beforeEach(() => {
  world = new TalosWorld(authority, ...nodeKeys);
});
afterEach(() => {
  world.dispose();
});

const update = (): void => {
  updateRecords(world.store, world.vendors);
};
const desired = () => readDesired(world.store.directory, () => world.vendors)();
const cluster = (): Cluster | undefined => recordsOf(world.store).clusters.entries()[0]?.[1];
const lastEvents = (count: number): readonly string[] =>
  etcdEvents(world.store)
    .slice(-count)
    .map(({ kind, member = "" }) => `${kind} ${member}`.trim());
const names = (keys: readonly NodeKey[]): readonly string[] =>
  keys.map((key) => nodes[key][0].name);

describe("a machine in maintenance mode", () => {
  it.each<[string, NodeKey, () => void, string]>([
    [
      "a firewall for another administrator",
      "vps0",
      () => {
        changeSetting(world.store, networkSettings.operatorAddress, "198.51.100.9");
      },
      "the firewall of talos-vps-cp-0 rejects 198.51.100.9",
    ],
    [
      "the router at home",
      "home",
      () => {
        changeSetting(world.store, networkSettings.operatorAddress, "203.0.113.7");
      },
      "the home network is not reachable from the internet",
    ],
    [
      "a power-off",
      "home",
      () => {
        world.power("home", false);
      },
      "talos-pve-cp-0 is down",
    ],
  ])("is unreachable because of %s", async (_, key, arrange, reason) => {
    arrange();
    await expect(world.apply(key)).rejects.toThrow(`:50000: i/o timeout" (lab: ${reason})`);
  });

  it("rejects an invalid configuration and all other requests", async () => {
    const edit = (text: string): string => text.replace("https://localhost:7445", "localhost");
    await expect(world.apply("vps0", edit)).rejects.toThrow(
      /code = InvalidArgument desc = configuration validation failed: .*controlplane endpoint/s,
    );
    expect(() => {
      world.api.bootstrap(world.target("vps0"));
    }).toThrow("API is not implemented in maintenance mode");
  });
});

describe("a cluster", () => {
  beforeEach(async () => {
    await world.deploy("vps0", "vps1", "home", "gpu");
  });

  it("is bootstrapped once", () => {
    expect(lastEvents(9)).toEqual([
      "bootstrapped talos-vps-cp-0",
      "joined talos-vps-cp-1",
      "joined talos-pve-cp-0",
    ]);
    for (const key of ["vps0", "vps1"] as const) {
      expect(() => {
        world.api.bootstrap(world.target(key));
      }).toThrow("code = AlreadyExists desc = etcd data directory is not empty");
    }
  });

  it("rejects a client of another cluster", async () => {
    const target = world.target("vps0", await newAuthority());
    await expect(world.api.applyConfiguration(target, "", "auto")).rejects.toThrow(
      "tls: failed to verify certificate: x509: certificate signed by unknown authority",
    );
  });

  it("returns the desired state for the real control plane", () => {
    const { apiAddresses, cluster: desiredCluster, machineApis, nodes: registered } = desired();
    expect(desiredCluster).toMatchObject({
      serviceCidr: "10.96.0.0/12",
      podCidr: "10.244.0.0/16",
      etcdHasQuorum: true,
      serviceAccountIssuer: "https://localhost:7445",
    });
    expect(authority.secrets).toContain(desiredCluster?.machineSecrets.k8s.key);
    expect(machineApis?.map(({ members }) => members?.length)).toEqual([3, 3, 3, undefined]);
    expect(apiAddresses).toEqual(["127.20.0.1", "127.20.0.2", "127.20.1.1"]);
    expect(registered[2]?.taints).toMatchObject([{ effect: "NoSchedule" }]);
    expect(registered[3]).toMatchObject({
      name: "talos-pve-gpu-0",
      labels: { "hybrid.cluster/site": "home", "topology.kubernetes.io/zone": "atlas" },
      taints: [{ key: "nvidia.com/gpu", value: "true", effect: "NoSchedule" }],
      // Talos reserves 384 MiB and the kubelet 100 MiB.
      capacity: { cpu: 3.95, memoryMiB: 7_708, extended: { "nvidia.com/gpu": 1 } },
      addresses: { internal: "127.20.1.3" },
      kubeletVersion: "v1.36.3",
      isAlive: true,
    });
  });

  it("with Talos 1.13, reboots a machine if the change needs it, and etcd reports the outage", async () => {
    const edit = (text: string): string => text.replace("machine:\n", "machine:\n    udev: {}\n");
    world.setVersion("vps1", "v1.13.14");
    await expect(world.apply("vps1", edit, "no_reboot")).rejects.toThrow(
      "this config change can't be applied in immediate mode",
    );
    await world.apply("vps1", edit);
    expect(lastEvents(2)).toEqual(["died talos-vps-cp-1", "returned talos-vps-cp-1"]);
    expect(cluster()).toMatchObject({ margin: 1, leastMargin: 0 });
  });

  it("replaces the etcd member of a recreated machine", async () => {
    world.createMachine("vps1");
    await world.apply("vps1");
    expect(lastEvents(3)).toEqual(
      ["died", "removed", "joined"].map((kind) => `${kind} talos-vps-cp-1`),
    );
    expect(cluster()).toMatchObject({ margin: 1, members: { length: 3 } });
  });

  it("adds a member only while etcd has a quorum", async () => {
    world.createMachine("vps1");
    world.power("home", false);
    await world.apply("vps1");
    expect(lastEvents(1)).toEqual(["quorumLost"]);
    expect(() => {
      world.api.reset(world.target("vps0"), { isGraceful: true, reboots: true });
    }).toThrow("etcdserver: no leader");
    world.power("home", true);
    update();
    expect(lastEvents(3)).toEqual([
      "quorumRegained",
      "removed talos-vps-cp-1",
      "joined talos-vps-cp-1",
    ]);
    expect(cluster()).toMatchObject({ margin: 1, leastMargin: -1 });
  });

  it("removes the member of a graceful reset, but not that of another reset", () => {
    world.api.reset(world.target("home"), { isGraceful: true, reboots: true });
    expect(lastEvents(1)).toEqual(["left talos-pve-cp-0"]);
    world.api.reset(world.target("vps1"), { isGraceful: false, reboots: false });
    expect(lastEvents(2)).toEqual(["died talos-vps-cp-1", "quorumLost"]);
    expect(new Outages(world.store).current()).toMatchObject([{ kind: "machineDown" }]);
  });

  it("reports short outages and unhealthy members", () => {
    const { id, name } = world.get("vps1");
    for (const power of ["off", "on"] as const) {
      logPower(world.store, { machine: id, name, power, reason: "test" });
    }
    update();
    expect(lastEvents(2)).toEqual(["died talos-vps-cp-1", "returned talos-vps-cp-1"]);
    const faults = new TalosFaults(world.store);
    const fault = faults.inject({ kind: "etcdUnhealthy", machine: name, times: "until removed" });
    update();
    expect(cluster()?.margin).toBe(0);
    faults.remove(fault);
    update();
    expect(cluster()?.margin).toBe(1);
  });

  it("is deleted with the last etcd data directory", () => {
    for (const key of ["vps0", "vps1", "home"] as const) world.remove(key);
    expect(desired()).toEqual({ apiAddresses: [], nodes: [] });
  });

  const down = (...keys: readonly NodeKey[]): readonly Outage[] =>
    keys.map((key) => ({ kind: "machineDown", machine: world.get(key).id }));
  it.each<[string, () => readonly Outage[], readonly NodeKey[], readonly NodeKey[]]>([
    ["one VPS", () => down("vps0"), ["vps1", "home", "gpu"], ["vps1", "home"]],
    ["both VPS", () => down("vps0", "vps1"), [], []],
    ["home", () => down("home", "gpu"), ["vps0", "vps1"], ["vps0", "vps1"]],
    // The operator is at home.
    ["the uplink of home", () => [{ kind: "siteCutOff", site: "home" }], ["vps0", "vps1"], []],
    ["the link between the sites", () => [{ kind: "linkDown" }], ["vps0", "vps1"], []],
  ])("has the expected quorum and nodes after the loss of %s", (_, outages, alive, reachable) => {
    for (const outage of outages()) new Outages(world.store).begin(outage);
    const lost = desired();
    expect(lost.cluster?.etcdHasQuorum).toBe(alive.length > 0);
    expect(lost.nodes.filter(({ isAlive }) => isAlive).map(({ name }) => name)).toEqual(
      names(alive),
    );
    expect(lost.apiAddresses).toEqual(reachable.map((key) => nodes[key][1]));
    new Outages(world.store).endAll();
    expect(desired().apiAddresses).toHaveLength(3);
  });

  it("needs only port 51820, on one of two nodes", () => {
    world.firewall = ({ port }) => port === 51820;
    update();
    expect(cluster()?.margin).toBe(1);
    world.firewall = () => false;
    update();
    expect(cluster()?.margin).toBe(-1);
  });
});

describe("a machine without the discovery service", () => {
  const start = async (key: NodeKey, endpoint: NodeKey): Promise<void> => {
    const machine = world.get(key).name;
    new TalosFaults(world.store).inject({ kind: "noDiscovery", machine, times: "until removed" });
    const url = `https://${nodes[endpoint][1]}:6443`;
    await world.apply(key, (text) => text.replace(/(?<=endpoint: )https:..localhost:7445/, url));
    update();
  };
  const isAlive = (key: NodeKey): boolean | undefined =>
    desired().nodes.find(({ name }) => name === nodes[key][0].name)?.isAlive;

  it.each<[string, NodeKey, boolean, readonly NodeKey[]]>([
    ["joins etcd through the member that is its endpoint", "vps0", true, ["vps0", "vps1"]],
    ["does not join if it is its own endpoint", "vps1", true, ["vps0"]],
    ["does not join through a firewall, because it has no tunnel", "vps0", false, ["vps0"]],
  ])("%s", async (_, endpoint, isOpen, members) => {
    if (isOpen) world.firewall = () => true;
    await world.deploy("vps0");
    await start("vps1", endpoint);
    expect(cluster()?.members.map(({ name }) => name)).toEqual(names(members));
  });

  it("is cut off as a worker while its endpoint is down", async () => {
    world.firewall = () => true;
    await world.deploy("vps0", "vps1", "home");
    await start("gpu", "home");
    expect(isAlive("gpu")).toBe(true);
    world.power("home", false);
    update();
    expect([isAlive("vps0"), isAlive("gpu")]).toEqual([true, false]);
  });
});
