import { monitorEventLoopDelay } from "node:perf_hooks";
import { mtuChain } from "../../../../config/model/network/mtuChain";
import type { Settings } from "../../../../config/sections/settings";
import { attempt, inside, run, seconds } from "../../grounds/daemons/command";
import { type Needs, programOf } from "../../grounds/daemons/prerequisites";
import { type DaemonStage, options } from "../../grounds/daemons/run";
import { Daemon, type Host } from "../../grounds/daemons/segment";
import type { Drill, DrillContext } from "../../harness/drill";
import { bypass, podAddress, setMtus } from "../../grounds/daemons/mesh/kubeSpan";
import {
  administrator,
  counted,
  cutHome,
  nft,
  nodes,
  reconnectHome,
  setDistance,
  setUnderlay,
  stranger,
} from "../../grounds/daemons/mesh/network";

/** What the program renders for a stack. */
export interface MeshStage extends DaemonStage {
  readonly publishedPorts: Settings["network"]["publishedPorts"];
  readonly etcd: Settings["cluster"]["etcd"];
}

export const meshNeeds = {
  commands: {
    bridge: "iproute2",
    nft: "nftables",
    nsenter: "util-linux",
    ping: "iputils-ping",
  },
  programs: ["wireguard-go", "wan", "etcd", "etcdctl"],
  devices: ["/dev/net/tun"],
} as const satisfies Needs;

const { vps0, vps1, home0, home1 } = nodes;

/** Whether one of three packets is answered. */
async function ping(from: Host, address: string, ...more: readonly string[]): Promise<boolean> {
  const command = ["ping", "-n", "-q", "-c3", "-i0.2", "-W1", ...more, address];
  return (await attempt(...inside(from.name, ...command))).code === 0;
}

/** The shortest of three round trips, in milliseconds. */
async function shortestRoundTrip(from: Host, to: Host): Promise<number> {
  const report = await run(...inside(from.name, "ping", "-n", "-q", "-c3", "-i0.2", to.address));
  return Number(/ = (\d+)/.exec(report)?.[1]);
}

const underlays = [
  { name: "1500 bytes everywhere", vps: 1_500, home: 1_500 },
  { name: "PPPoE at home", vps: 1_500, home: 1_492 },
  { name: "Hetzner private network", vps: 1_450, home: 1_500 },
] as const;

const routes = [
  [vps0, vps1],
  [vps0, home0],
  [home0, vps0],
  [home0, home1],
] as const;

const packetSizes: Drill<MeshStage> = {
  name: "packet sizes",
  description: "nodes and pods exchange packets of the derived size without fragments, none larger",
  run: async (context) => {
    for (const { name, ...mtuBytes } of underlays) {
      await context.step(name, async () => {
        const chain = mtuChain([mtuBytes.vps, mtuBytes.home]);
        await setUnderlay(mtuBytes);
        await setMtus(chain);
        const packets = routes.flatMap(([from, to]) => [
          { layer: "node", from, to, address: to.address, bytes: chain.kubeSpanMtuBytes },
          { layer: "pod", from, to, address: podAddress(to), bytes: chain.podRouteMtuBytes },
        ]);
        /** The packets that get a reply when the given number of bytes is added to their derived size. */
        const answered = async (extraBytes: number): Promise<string[]> => {
          const results = packets.map(async ({ layer, from, to, address, bytes }) => {
            const payloadBytes = bytes + extraBytes - 28;
            const isAnswered = await ping(from, address, "-Mdo", `-s${payloadBytes}`);
            return isAnswered ? [`${layer}: ${from.name} to ${to.name}`] : [];
          });
          return (await Promise.all(results)).flat();
        };
        const all = packets.map(({ layer, from, to }) => `${layer}: ${from.name} to ${to.name}`);
        await context.eventually("packets of the derived size arrive", all, () => answered(0));
        // Before the kernel rejects a packet: it then also fragments WireGuard's own packets.
        context.check("no fragments on the internet", await counted("fragments"), 0);
        context.check("packets with one byte more do not arrive", await answered(1), []);
        context.check("no packet outside the tunnels", await counted("clear"), 0);
        await counted("fragments");
      });
    }
    await ping(vps0, vps1.address, ...bypass);
    const isCounted = (await counted("fragments")) > 0 && (await counted("clear")) > 0;
    context.check("a fragment outside the tunnels is counted", isCounted, true);
  },
};

/** Records the ports whose packets pass the firewall, whether or not a process listens. */
const arrivals = `
table inet arrived {
  set ports { type ipv4_addr . inet_proto . inet_service; flags dynamic; size 65536; }
  chain every {
    type filter hook prerouting priority -350; policy accept;
    ip saddr { ${stranger.address}, ${administrator.address} } meta l4proto { tcp, udp } add @ports { ip saddr . meta l4proto . th dport }
  }
}
`;

/** A program that sends a packet to every port of an address, over TCP and over UDP. */
const sendToPorts = `
const { createSocket } = require("node:dgram");
const { connect } = require("node:net");
const address = process.argv[1];
const udp = createSocket("udp4");
// More packets at a time would overflow the queues of the network.
const sendSome = (first) => {
  if (first > 65_535) return udp.close();
  const ports = Array.from({ length: 250 }, (_, index) => first + index);
  const sockets = ports.filter((port) => port <= 65535).map((port) => {
    udp.send("?", port, address);
    return connect(port, address).on("error", () => undefined);
  });
  setTimeout(() => {
    for (const socket of sockets) socket.destroy();
    sendSome(first + ports.length);
  }, 5);
};
sendSome(1);`;

const publicPorts: Drill<MeshStage> = {
  name: "public ports",
  description: "clients reach only the published ports of a VPS, administrators also both APIs",
  run: async (context) => {
    const published = context.stage.publishedPorts.map(
      ({ protocol, port }) => `${protocol} ${port}`,
    );
    const open = [...published, "udp 51820"];
    for (const { name, address } of [vps0, vps1]) {
      await nft(name, arrivals);
      for (const { client, expected } of [
        { client: stranger, expected: open },
        { client: administrator, expected: [...open, "tcp 6443", "tcp 50000"] },
      ]) {
        const look = async (): Promise<string[]> => {
          await run(...inside(client.name, process.execPath, "-e", sendToPorts, address));
          const list = ["nft", "list", "set", "inet", "arrived", "ports"];
          const reached = await run(...inside(name, ...list));
          return [...reached.matchAll(/([\d.]+) \. (\w+) \. (\d+)/g)]
            .filter(([, from]) => from === client.address)
            .map(([, , protocol = "", port = ""]) => `${protocol} ${port}`)
            .toSorted();
        };
        await context.eventually(`${client.name} reaches on ${name}`, expected.toSorted(), look);
      }
    }
  },
};

const controlPlanes = [vps0, vps1, home0];

function startEtcd({ etcd }: MeshStage): void {
  const url = ({ address }: Host): string => `http://${address}:2380`;
  for (const node of controlPlanes) {
    const command = [
      programOf("etcd"),
      "--name",
      node.name,
      "--data-dir",
      `/run/etcd/${node.name}`,
      "--listen-peer-urls",
      url(node),
      "--initial-advertise-peer-urls",
      url(node),
      "--initial-cluster",
      controlPlanes.map((one) => `${one.name}=${url(one)}`).join(),
      "--heartbeat-interval",
      String(etcd.heartbeatMilliseconds),
      "--election-timeout",
      String(etcd.electionMilliseconds),
    ];
    Daemon.start(node, command, `/run/etcd-${node.name}.log`);
  }
}

/** Timeout for hung requests; not a latency limit. */
const hangSeconds = 60;
/** Timeout of a write in the soak and in `eventually`. */
const writeSeconds = 5;
/** Minimum number of writes per member in one measurement, unless a write fails. */
const minimumWrites = 20;

const etcdctl = (node: Host, timeoutSeconds: number, ...args: readonly string[]) =>
  attempt(
    ...inside(
      node.name,
      programOf("etcdctl"),
      `--dial-timeout=${timeoutSeconds}s`,
      `--command-timeout=${timeoutSeconds}s`,
      ...args,
    ),
  );

/** Control planes whose etcd member accepts a write. */
async function writable(timeoutSeconds = writeSeconds): Promise<string[]> {
  const writes = controlPlanes.map(async (node) =>
    (await etcdctl(node, timeoutSeconds, "put", "drill", node.name)).code === 0 ? [node.name] : [],
  );
  return (await Promise.all(writes)).flat();
}

/** The Raft term, which increases with every election. */
async function raftTerm(): Promise<number> {
  const { stdout } = await etcdctl(vps0, hangSeconds, "endpoint", "status", "--write-out=json");
  const [status] = JSON.parse(stdout) as { readonly Status: { readonly raftTerm: number } }[];
  if (status === undefined) throw new Error(`${vps0.name}: etcd reports no status`);
  return status.Status.raftTerm;
}

const everybody = controlPlanes.map(({ name }) => name);

/** WireGuard's keepalive interval and a repeated handshake. Only the soak has this limit. */
const recoverySeconds = 40;

interface Disturbances {
  readonly failedWrites: readonly string[];
  readonly elections: number;
}

/** Writes to every member for some time. */
async function disturbances(): Promise<Disturbances> {
  const term = await raftTerm();
  const failedWrites: string[] = [];
  const end = performance.now() + (options.soak ? 300_000 : 30_000);
  for (let writes = 0; writes < minimumWrites || performance.now() < end; writes += 1) {
    const accepted = await writable(options.soak ? writeSeconds : hangSeconds);
    failedWrites.push(...everybody.filter((name) => !accepted.includes(name)));
    if (failedWrites.length > 0 && performance.now() > end) break;
    await seconds(0.1);
  }
  return { failedWrites, elections: (await raftTerm()) - term };
}

const maximumPeriods = 20;

/**
 * A busy machine can stall the leader. A disturbed period is therefore repeated once, and again whenever this
 * process was stalled for a heartbeat. The soak repeats nothing.
 */
async function representativePeriod(context: DrillContext<MeshStage>): Promise<Disturbances> {
  for (let period = 1; ; period += 1) {
    const delays = monitorEventLoopDelay();
    delays.enable();
    const seen = await disturbances().finally(() => delays.disable());
    const stallMilliseconds = Math.round(delays.max / 1e6);
    const isDisturbed = seen.failedWrites.length + seen.elections > 0;
    const isExcused = period === 1 || stallMilliseconds > context.stage.etcd.heartbeatMilliseconds;
    if (options.soak || !isDisturbed || !isExcused || period === maximumPeriods) return seen;
    context.measure("repeated after", JSON.stringify({ ...seen, stallMilliseconds }));
  }
}

const etcdOverTheMesh: Drill<MeshStage> = {
  name: "etcd over the mesh",
  description: "etcd keeps its leader despite latency, and survives the loss of the home link",
  run: async (context) => {
    await context.step("150 ms round trip, 1 % packet loss", async () => {
      // With `--only`, no earlier scenario has brought the tunnels up.
      await setMtus(mtuChain([Math.min(...underlays.flatMap(({ vps, home }) => [vps, home]))]));
      await setDistance(150, 0.01);
      await context.eventually(
        "no answer within 100 ms",
        true,
        async () => (await shortestRoundTrip(vps0, vps1)) > 100,
      );
      startEtcd(context.stage);
      await context.eventually("every member accepts writes", everybody, writable);
      const seen = await representativePeriod(context);
      context.check("no write failed", seen.failedWrites, []);
      context.check("no leader was elected", seen.elections, 0);
    });
    await context.step("the home link is lost", async () => {
      await cutHome();
      await context.eventually("the VPS accept writes", [vps0.name, vps1.name], writable);
      await context.eventually("home nodes reach each other", true, () =>
        ping(home0, home1.address),
      );
    });
    await context.step("the home router returns with another address", async () => {
      await reconnectHome();
      await context.eventually(
        "a VPS reaches every home node",
        [true, true],
        () => Promise.all([home0, home1].map(({ address }) => ping(vps0, address))),
        options.soak ? recoverySeconds : undefined,
      );
      await context.eventually("every member accepts writes", everybody, writable);
    });
  },
};

export const drills = [packetSizes, publicPorts, etcdOverTheMesh] as const;
