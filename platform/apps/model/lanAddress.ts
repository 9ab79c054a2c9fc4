import { type AppPort, portsOf, rangeText } from "../../../config/model/network/ports";
import { mayBeHttp } from "./knownPorts";
import { isUntainted, type TopologySettings } from "../../../config/model/nodes/topology";
import { valueAt } from "../../../base/values";
import type { App } from "./app";

/* The address `http://<node>:<port>` of an application with `access: home` that publishes its HTTP port. */

interface LanNode {
  readonly name: string;
  readonly address: string;
}

function publishesTcpPort(item: unknown, port: unknown): boolean {
  const first = valueAt(item, "port");
  const last = valueAt(item, "to") ?? first;
  const isOnlyThisPort = first === port && last === port;
  const isTcp = valueAt(item, "protocol") !== "udp";
  const publish = valueAt(item, "publish") ?? false;
  return isOnlyThisPort && isTcp && publish !== false;
}

/** The item of `ports` that publishes the HTTP port. It also reads invalid values. */
export function webItemOf(port: unknown, ports: unknown): unknown {
  if (port === undefined) return undefined;
  return [ports].flat().find((item) => publishesTcpPort(item, port));
}

/** The number under which clients reach the HTTP port, if it is published. */
export function webPortOf(app: { port?: number | undefined; ports?: unknown }): number | undefined {
  const publish = valueAt(webItemOf(app.port, app.ports), "publish");
  return publish === true ? app.port : (publish as number | undefined);
}

/** The value of `ports` that asks for the address. The Gateway can have port 80 of the nodes. */
export const lanPortsFor = (port: number): readonly object[] => [
  { port, publish: port === 80 ? 8080 : true },
];

/** The nodes that can answer at the published ports of an application: only one that runs its pod does. */
export function lanNodesOf(
  { nodes = [] }: Pick<TopologySettings, "nodes">,
  app: { readonly node?: string | undefined },
): readonly LanNode[] {
  return nodes.flatMap((node) => {
    if (node?.site !== "home" || !isUntainted(node)) return [];
    const name = valueAt(node, "name");
    const address = valueAt(node, "address");
    if (typeof name !== "string" || typeof address !== "string") return [];
    const chosenName = app.node ?? name;
    return name === chosenName ? [{ name, address }] : [];
  });
}

/** As a browser writes the origin. */
export const httpUrl = (address: string, port: number): string =>
  port === 80 ? `http://${address}` : `http://${address}:${port}`;

/** Without `port` in the application, a single TCP port counts as HTTP unless another protocol is known for it. */
function servesPages(app: App, { port, to, protocol }: AppPort): boolean {
  const isSingleTcpPort = protocol === "tcp" && !to;
  return app.port === undefined && isSingleTcpPort && mayBeHttp(port);
}

/** The address of a port or a range on each node. An unpublished one has none. */
function addressesOfRange(app: App, range: AppPort, nodes: readonly LanNode[]): readonly string[] {
  const { port, to, protocol, publicPort } = range;
  if (publicPort === undefined) return [];
  if (servesPages(app, range)) return nodes.map(({ address }) => httpUrl(address, publicPort));
  const published = to ? { port: publicPort, to: publicPort + to - port } : { port: publicPort };
  return nodes.map(({ address }) => `${protocol}://${address}:${rangeText(published)}`);
}

/** Its published ports in the LAN, the HTTP port first. */
export function lanAddressesOf(app: App, nodes: readonly LanNode[]): readonly string[] {
  const webAddresses = app.lanUrl === undefined ? [] : [app.lanUrl];
  if (app.access !== "home") return webAddresses;
  const webItem = webItemOf(app.port, app.ports);
  const otherRanges = portsOf({ ports: app.ports?.filter((item) => item !== webItem) });
  return [...webAddresses, ...otherRanges.flatMap((range) => addressesOfRange(app, range, nodes))];
}

export const isPlainHttp = (address: string): boolean => address.startsWith("http://");

/** Those of its addresses in the LAN that a browser opens. */
export const lanPagesOf = (app: App, nodes: readonly LanNode[]): readonly string[] =>
  lanAddressesOf(app, nodes).filter(isPlainHttp);
