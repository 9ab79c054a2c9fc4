import ipaddr from "ipaddr.js";

/** Consecutive addresses, both ends included. */
interface AddressRange {
  readonly family: "ipv4" | "ipv6";
  readonly first: bigint;
  readonly last: bigint;
}

function numberOf(address: ipaddr.IPv4 | ipaddr.IPv6): bigint {
  return address.toByteArray().reduce((sum, octet) => (sum << 8n) | BigInt(octet), 0n);
}

/** The addresses of a network, or a single address. Host bits are ignored. */
export function rangeOf(networkOrAddress: string): AddressRange {
  const [text = "", prefix] = networkOrAddress.split("/");
  const address = ipaddr.parse(text);
  const width = address.kind() === "ipv4" ? 32 : 128;
  const hostBits = BigInt(width - (prefix === undefined ? width : Number(prefix)));
  const first = (numberOf(address) >> hostBits) << hostBits;
  return { family: address.kind(), first, last: first + (1n << hostBits) - 1n };
}

export function prefixLengthOf(cidr: string): number {
  return Number(cidr.slice(cidr.indexOf("/") + 1));
}

/** Clears the host bits of a CIDR: `10.2.0.0/16` for `10.2.1.1/16`. */
export function networkOf(cidr: string): string {
  const [address, prefix] = ipaddr.parseCIDR(cidr);
  const kind = address.kind() === "ipv4" ? ipaddr.IPv4 : ipaddr.IPv6;
  return `${kind.networkAddressFromCIDR(cidr).toString()}/${prefix}`;
}

/**
 * A static address in a service network, which is at least a /24. CoreDNS has the offset 10, Galera 11, home access 12 and 13,
 * and the relay to Proxmox 14. Kubernetes assigns the lowest addresses only when all others are taken.
 */
export const serviceAddress = (serviceCidr: string, offset: number): string =>
  networkOf(serviceCidr).replace(/(\d+)\/\d+$/, (_, last: string) => String(Number(last) + offset));

/** Whether a CIDR has no host bits. */
export function isNetwork(cidr: string): boolean {
  return rangeOf(cidr).first === rangeOf(cidr.split("/")[0] ?? cidr).first;
}

/** Whether two networks or addresses overlap. */
export function overlap(left: string, right: string): boolean {
  const [a, b] = [rangeOf(left), rangeOf(right)];
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}

/** Whether `outer` contains all addresses of `inner`. */
export function contains(outer: string, inner: string): boolean {
  const [a, b] = [rangeOf(outer), rangeOf(inner)];
  return a.family === b.family && a.first <= b.first && b.last <= a.last;
}
