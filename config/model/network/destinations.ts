import { portRule } from "../../names/networkRules";
import type { AppPort } from "./ports";

/* The hosts and networks in an application's `egress`, and those that the program adds. */

export interface Destination {
  /** A host name, or a network in CIDR notation. */
  readonly host: string;
  /** Default: all ports. */
  readonly port?: AppPort;
}

/** Without `internet` and `none`. */
export const destinationsOf = (entries: readonly string[]): readonly Destination[] =>
  [...new Set(entries)]
    .filter((entry) => /[.:]/.test(entry))
    .map((entry): Destination => {
      const [, name = entry, port, protocol] = /^(.+):(\d+)(?:\/(\w+))?$/.exec(entry) ?? [];
      const host = /^[\d.]+$/.test(name) ? `${name}/32` : name;
      if (port === undefined) return { host };
      return { host, port: { port: Number(port), protocol: protocol === "udp" ? "udp" : "tcp" } };
    })
    // The cluster has no IPv6.
    .filter(({ host }) => !host.startsWith("["));

export const isNetwork = ({ host }: Destination): boolean => host.includes("/");

/** Egress rules of a CiliumNetworkPolicy. Those for host names also need a DNS rule. */
export function destinationRules(destinations: readonly Destination[]) {
  const peers = (some: readonly Destination[]) => {
    const toCIDR = some.filter(isNetwork).map(({ host }) => host);
    const toFQDNs = some
      .filter((destination) => !isNetwork(destination))
      .map(({ host }) => ({ matchName: host }));
    return [
      ...(toCIDR.length > 0 ? [{ toCIDR }] : []),
      ...(toFQDNs.length > 0 ? [{ toFQDNs }] : []),
    ];
  };
  return [
    ...peers(destinations.filter(({ port }) => port === undefined)),
    ...destinations.flatMap(({ host, port }) =>
      port === undefined
        ? []
        : peers([{ host }]).map((peer) => ({ ...peer, toPorts: [portRule(port)] })),
    ),
  ];
}
