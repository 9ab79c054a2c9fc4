import { BlockList, isIP, isIPv4 } from "node:net";

/** Whether an IPv4 address is in these ranges; undefined for any other text. */
export function reach(
  address: string,
  ranges: readonly string[],
): "private" | "public" | undefined {
  if (!isIPv4(address)) return undefined;
  const list = new BlockList();
  for (const range of ranges) {
    const [network = "", bits = "32"] = range.split("/");
    list.addSubnet(network, Number(bits));
  }
  return list.check(address) ? "private" : "public";
}

/** Prefix length of a network in bits. */
export function prefixBits(source: string): number {
  const [address = "", bits] = source.split("/");
  if (bits !== undefined) return Number(bits);
  return isIPv4(address) ? 32 : 128;
}

/** Whether a network contains all addresses of a source. */
export function isWithin(source: string, network: string): boolean {
  const [address = ""] = source.split("/");
  const [base = ""] = network.split("/");
  const bits = prefixBits(network);
  const family = isIP(address);
  if (family === 0 || family !== isIP(base) || !(prefixBits(source) >= bits)) return false;
  const name = family === 4 ? "ipv4" : "ipv6";
  const list = new BlockList();
  list.addSubnet(base, bits, name);
  return list.check(address, name);
}

/** First and last address of an IPv4 network as numbers, the last one excluded. */
function ipv4Range(source: string): { first: number; end: number } | undefined {
  const [address = ""] = source.split("/");
  if (!isIPv4(address)) return undefined;
  const size = 2 ** (32 - prefixBits(source));
  const number = address.split(".").reduce((sum, octet) => sum * 256 + Number(octet), 0);
  const first = number - (number % size);
  return { first, end: first + size };
}

/** Number of IPv4 addresses in the sources, without duplicates. */
export function ipv4AddressCount(sources: readonly string[]): number {
  const ranges = sources.flatMap((source) => ipv4Range(source) ?? []);
  let count = 0;
  let counted = 0;
  for (const { first, end } of ranges.toSorted((a, b) => a.first - b.first)) {
    count += Math.max(0, end - Math.max(first, counted));
    counted = Math.max(counted, end);
  }
  return count;
}
