import { prefixBits } from "./addresses";
import { valueAt } from "../../base/values";

/** A range of ports, both ends included. Protocols without ports have 0. */
export interface PortSpan {
  readonly protocol: string;
  readonly from: number;
  readonly to: number;
}

const lastPort = 65535;

/** Ports that every cluster opens to the internet: KubeSpan and authoritative DNS. */
export const clusterPorts: readonly string[] = ["51820/udp", "53/udp", "53/tcp"];

/** Reads "80", "2379-2380" or "any"; undefined for anything else. */
function ports(text: string): { from: number; to: number } | undefined {
  if (text === "any") return { from: 1, to: lastPort };
  const match = /^(\d+)(?:-(\d+))?$/.exec(text);
  if (match === null) return undefined;
  const from = Number(match[1]);
  const to = Number(match[2] ?? match[1]);
  return from >= 1 && from <= to && to <= lastPort ? { from, to } : undefined;
}

/** Reads an allowlist entry such as "443/tcp", "30000-32767/tcp" or "icmp". */
export function portSpan(text: string): PortSpan {
  const [first = "", protocol] = text.split("/");
  if (protocol === undefined) return { protocol: first, from: 0, to: 0 };
  return { protocol, ...(ports(first) ?? { from: 0, to: 0 }) };
}

/** Ports that a firewall rule opens; undefined for an invalid port. */
export function opened(rule: unknown): PortSpan | undefined {
  const protocol = String(valueAt(rule, "protocol"));
  const port = valueAt(rule, "port");
  // Only these protocols have ports.
  if (protocol !== "tcp" && protocol !== "udp") return { protocol, from: 0, to: 0 };
  const span = ports(String(port));
  return span && { protocol, ...span };
}

/** Whether the allowed ranges together contain every port. */
export function isCovered(span: PortSpan, allowed: readonly PortSpan[]): boolean {
  let next = span.from;
  const pieces = allowed
    .filter(({ protocol }) => protocol === span.protocol)
    .toSorted((a, b) => a.from - b.from);
  for (const { from, to } of pieces) {
    if (from <= next && to >= next) next = to + 1;
  }
  return next > span.to;
}

/** Whether two ranges have a common port. */
export function overlaps(first: PortSpan, second: PortSpan): boolean {
  return first.protocol === second.protocol && first.from <= second.to && second.from <= first.to;
}

/** A range in a message. */
export function spanText({ protocol, from, to }: PortSpan): string {
  if (from === 0) return protocol;
  return from === to ? `${from}/${protocol}` : `${from}-${to}/${protocol}`;
}

/** Whether a source counts as the internet. An unreadable prefix length does. */
export function isWorld(source: string, shortestIpv4: number, shortestIpv6: number): boolean {
  return !(prefixBits(source) >= (source.includes(":") ? shortestIpv6 : shortestIpv4));
}
