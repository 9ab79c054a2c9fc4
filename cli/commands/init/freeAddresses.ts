import { networkInterfaces } from "node:os";
import { contains, rangeOf } from "../../../base/cidr";
import { tcpError } from "../../base/tcp";

/** Routers lease from the start of a network more often than from its end. */
const preferredOctet = 240;
const probedCount = 32;
const probeMilliseconds = 1_000;

const numberOf = (address: string): number => Number(rangeOf(address).first);

const addressOf = (number: number): string =>
  [24, 16, 8, 0].map((bits) => (number >>> bits) & 255).join(".");

export const consecutive = (first: string, length: number): readonly string[] =>
  Array.from({ length }, (_, index) => addressOf(numberOf(first) + index));

/** Whether a device has the address: it accepts a connection, or refuses it. */
export const answers = async (host: string, port = 80): Promise<boolean> =>
  [undefined, "ECONNREFUSED"].includes(await tcpError(host, port, probeMilliseconds));

/** The addresses of this machine in a network. */
export const ownAddresses = (cidr: string): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((addresses = []) => addresses)
    .filter(
      ({ family, internal, address }) => family === "IPv4" && !internal && contains(cidr, address),
    )
    .map(({ address }) => address);

/**
 * Consecutive addresses near the end of the router's /24 that nothing is known to use; undefined if there are none.
 *
 * @param isInUse is asked only for the first candidates
 */
export async function freeAddresses(
  { lanCidr, gateway }: { readonly lanCidr: string; readonly gateway: string },
  count: number,
  used: ReadonlySet<string>,
  isInUse: (address: string) => Promise<boolean>,
): Promise<readonly string[] | undefined> {
  const { first, last } = rangeOf(lanCidr);
  const base = numberOf(`${gateway}/24`);
  const top = Math.min(base + preferredOctet + count - 1, Number(last) - 1);
  const length = Math.max(0, top - Math.max(base, Number(first)));
  const unused = consecutive(addressOf(top - length + 1), length)
    .filter((address) => !used.has(address))
    .slice(-probedCount);
  const inUse = await Promise.all(unused.map((address) => isInUse(address)));
  const free = unused.filter((_, index) => !inUse[index]);
  return free
    .map((address) => consecutive(address, count))
    .findLast((run) => run.every((address) => free.includes(address)));
}
