import { isIP } from "node:net";
import ipaddr from "ipaddr.js";
import { clusterMtu } from "../../../../config/model/network/mtuChain";
import { type Pebble, startPebble } from "../daemons/acme/pebble";
import { run } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import type { Host } from "../daemons/segment";
import { routeThroughTunnels, startTunnels } from "../daemons/mesh/kubeSpan";
import { buildNetwork, ip, joinInternet, nft, router, stranger } from "../daemons/mesh/network";
import { startNameServer } from "../daemons/rfc2136/nameServer";
import { type Example, hostnamesOf, ofKind } from "./example";
import type { Flow } from "./flow";
import { dnsmasq, forward, type PlannedNode } from "./nodes";
import { Sandbox, workDirectory } from "./sandbox";

/* Everything around the cluster. All hosts are network namespaces, and none has a route to the machine's network. */

/** The drill itself: a visitor, a public resolver, the ACME server, and every server that a pod calls by name. */
export const outside: Host = { name: "outside", site: "vps", address: "198.51.100.10" };
/** Each of those servers has its own address, so that a rule for one name opens no other. */
const serverNetwork = "203.0.113.128/25";

export const zoneDirectory = `${workDirectory}/zone`;
export const updateKey = {
  name: "drill",
  algorithm: "hmac-sha256",
  secret: btoa("key of the drill"),
};
/** Ports of the router, and of a server on the internet that no rule names. */
export const foreignPorts = ["TCP/25", "TCP/443", "TCP/9000", "UDP/51820", "UDP/9000"];

export interface World {
  readonly visitor: Sandbox;
  /** The router, which stands for the devices at home. */
  readonly lan: Sandbox;
  readonly pebble: Pebble;
}

export function lanOf({ settings }: Example): {
  gateway: string;
  prefixLength: number;
  proxy: string | undefined;
} {
  const { gateway, lanCidr } = settings.sites.home;
  const { proxy } = settings.gateway;
  // 0.3.0 has no key for the address.
  const address = proxy && (proxy.address ?? gateway.replace(/\d+$/, "2"));
  return { gateway, prefixLength: ipaddr.parseCIDR(lanCidr)[1], proxy: address };
}

export const hostSandbox = (name: string): Promise<Sandbox> =>
  Sandbox.open({
    name,
    isolation: ["nsenter", `--net=/run/netns/${name}`, "unshare", "--mount"],
    files: { "/etc/resolv.conf": `nameserver ${outside.address}\n` },
  });

export const serve = (name: string, ports: readonly string[]): readonly string[] => [
  programOf("peer"),
  "serve",
  name,
  ...new Set(ports),
];

/** The router forwards two ports from the internet only: it has no NAT loopback. */
const portForwards = (target: string): string => `
insert rule inet router forward ct status dnat accept
table ip forwards {
  chain translate {
    type nat hook prerouting priority dstnat;
    iifname eth0 tcp dport { 80, 443 } dnat to ${target}
  }
  chain input {
    type filter hook input priority filter;
    iifname lan ip daddr ${router.address} drop
  }
}
`;

/** Writes what powerdns-operator and ExternalDNS would. @returns the flags of the public resolver */
async function publishNames(
  example: Example,
  nodes: readonly PlannedNode[],
): Promise<readonly string[]> {
  const servers = nodes.filter(({ site }) => site === "vps");
  const records = hostnamesOf(example).flatMap((name) =>
    (servers.length > 0 ? servers : [router]).map(({ address }) => ({ name, address })),
  );
  const zone = ofKind(example, "ClusterZone")[0]?.metadata.name;
  const inZone = records.filter(({ name }) => zone !== undefined && name.endsWith(zone));
  const flags = records
    .filter((one) => !inZone.includes(one))
    .map(({ name, address }) => `--host-record=${name},${address}`);
  if (zone === undefined) return flags;
  const glue = example.settings.dns.nameServers.map(({ host, node }) => ({
    name: host,
    address: nodes.find(({ nodeName }) => nodeName === node)?.address ?? "",
  }));
  const lines = [...inZone, ...glue].map(({ name, address }) => `${name}. A ${address}`);
  await startNameServer(
    outside,
    zoneDirectory,
    zone,
    updateKey,
    lines,
    glue.map(({ name }) => `${name}.`),
  );
  return [...flags, ...glue.map(({ address }) => `--server=/${zone}/${address}`)];
}

export async function buildWorld(
  example: Example,
  nodes: readonly PlannedNode[],
  flows: readonly Flow[],
): Promise<World> {
  const { proxy, ...lan } = lanOf(example);
  const entry = example.settings.gateway.address;
  const atHome = nodes.filter(({ site }) => site === "home");
  const hosts = [...atHome, ...(proxy === undefined ? [] : [{ name: "proxy", address: proxy }])];
  await buildNetwork(example.firewall, { ...lan, hosts });
  await run("ip", ["netns", "attach", outside.name, String(process.pid)]);
  await joinInternet(outside);
  await ip("internet", `route add ${serverNetwork} via ${outside.address}`);
  await ip(outside.name, `route add local ${serverNetwork} dev lo`);
  if (nodes.length > 1) {
    await startTunnels(nodes);
    await routeThroughTunnels(nodes, clusterMtu(example.settings.sites).kubeSpanMtuBytes);
  }

  const foreign = flows.filter(({ isForeign }) => isForeign);
  const ports = [...foreignPorts, ...foreign.map(({ port }) => `TCP/${port}`)];
  const called = [...new Set(foreign.map(({ to }) => String(to)))];
  const [visitor, homeRouter] = [await hostSandbox(outside.name), await hostSandbox(router.name)];
  for (const host of [visitor, homeRouter, await hostSandbox(stranger.name)])
    host.start(serve("foreign", ports));
  // The router stands for all other hosts at home.
  await ip(
    router.name,
    ...called.filter((host) => isIP(host) !== 0).map((host) => `address add ${host}/32 dev lan`),
  );
  const names = called
    .filter((host) => isIP(host) === 0)
    .map((host, index) => `--host-record=${host},203.0.113.${129 + index}`);
  const published = await publishNames(example, nodes);
  visitor.start(
    dnsmasq(
      `--listen-address=${outside.address}`,
      "--local=/#/",
      "--cache-size=0",
      ...names,
      ...published,
    ),
  );
  const routerResolver = dnsmasq(`--listen-address=${lan.gateway}`, `--server=${outside.address}`);
  if (entry === undefined || proxy !== undefined) homeRouter.start(routerResolver);
  else {
    // For the router, the records have the Gateway's private address, and its rebind protection drops them.
    const own = hostnamesOf(example).join("/");
    visitor.start(
      dnsmasq(`--listen-address=${outside.address}`, "--port=54", `--address=/${own}/${entry}`),
    );
    const exempt = called.map((host) => `--rebind-domain-ok=${host}`);
    homeRouter.start([
      ...routerResolver,
      `--server=/${own}/${outside.address}#54`,
      "--stop-dns-rebind",
      ...exempt,
    ]);
  }
  if (entry !== undefined) await nft(router.name, portForwards(proxy ?? entry));
  if (proxy !== undefined) {
    const sandbox = await hostSandbox("proxy");
    for (const port of [80, 443]) sandbox.start(forward(port, `TCP4:${entry}:${port}`));
  }
  return { visitor, lan: homeRouter, pebble: await startPebble(outside, workDirectory, 53) };
}
