import { portsOf, rangeText } from "./ports";
import { mayBeHttp } from "../network/knownPorts";
import { isUntainted, type TopologySettings } from "../nodes/topology";
import { valueAt } from "../../base/values";
import type { App } from "./app";

/* The address `http://<node>:<port>` of an application with `access: home` that publishes its HTTP port. */

/** The item of `ports` that publishes the HTTP port. It also reads invalid values. */
export const webItemOf = (port: unknown, ports: unknown): unknown =>
  [ports]
    .flat()
    .find(
      (one) =>
        port !== undefined &&
        valueAt(one, "port") === port &&
        (valueAt(one, "to") ?? port) === port &&
        valueAt(one, "protocol") !== "udp" &&
        (valueAt(one, "publish") ?? false) !== false,
    );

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
export const lanNodesOf = (
  { nodes = [] }: Pick<TopologySettings, "nodes">,
  app: { readonly node?: string | undefined },
): readonly { readonly name: string; readonly address: string }[] =>
  nodes.flatMap((node) => {
    const [name, address] = [valueAt(node, "name"), valueAt(node, "address")];
    const isChosen = node?.site === "home" && isUntainted(node) && (app.node ?? name) === name;
    return isChosen && typeof name === "string" && typeof address === "string"
      ? [{ name, address }]
      : [];
  });

/** As a browser writes the origin. */
export const httpUrl = (address: string, port: number): string =>
  `http://${address}${port === 80 ? "" : `:${port}`}`;

/** Its published ports in the LAN, the HTTP port first. Without `port`, a TCP port counts as HTTP unless another protocol is known for it. */
export function lanAddressesOf(app: App, nodes: ReturnType<typeof lanNodesOf>): readonly string[] {
  const web = webItemOf(app.port, app.ports);
  const ports = app.access === "home" ? app.ports?.filter((one) => one !== web) : [];
  const others = portsOf({ ports }).flatMap(({ port, to, protocol, publicPort }) => {
    if (publicPort === undefined) return [];
    const isPage = app.port === undefined && protocol === "tcp" && !to && mayBeHttp(port);
    const range = rangeText({ port: publicPort, ...(to && { to: publicPort + to - port }) });
    return nodes.map(({ address }) =>
      isPage ? httpUrl(address, publicPort) : `${protocol}://${address}:${range}`,
    );
  });
  return [app.lanUrl ?? [], others].flat();
}

export const isPlainHttp = (address: string): boolean => address.startsWith("http://");

/** Those of its addresses in the LAN that a browser opens. */
export const lanPagesOf = (app: App, nodes: ReturnType<typeof lanNodesOf>): readonly string[] =>
  lanAddressesOf(app, nodes).filter(isPlainHttp);
