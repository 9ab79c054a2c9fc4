import { contains, prefixLengthOf } from "../../../base/cidr";
import { removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import {
  minimumAdminPrefixLength,
  privateNetworks,
  unusableNetworks,
} from "../../../base/specialNetworks";
import type { Check } from "../common/check";

/** A VPS has only an IPv4 address, so an IPv6 network alone gives no access. */
function missingIpv4(cidrs: readonly (string | undefined)[]): readonly Problem[] {
  const isIpv6 = (cidr: string | undefined): boolean => cidr?.includes(":") === true;
  if (cidrs.length === 0 || !cidrs.every(isIpv6)) return [];
  return [
    {
      path: "network.adminCidrs",
      message: `expected at least one IPv4 network, got ${formatValue(cidrs)}; a VPS has only an IPv4 address`,
      ...settingFix(`network.adminCidrs[${cidrs.length}]`, "<your public IPv4 address>/32"),
    },
  ];
}

/** One message for each special network that contains a network, whose clients thus never reach a VPS. */
const notPublic = (cidr: string): readonly string[] =>
  [...privateNetworks, ...unusableNetworks]
    .filter((special) => contains(special.cidr, cidr))
    .map(
      (special) =>
        `expected a public network, got ${formatValue(cidr)}, which is in ${special.cidr} (${special.purpose})`,
    );

/** Rejects admin networks that are too large, and networks of clients that are not public. */
export const adminNetworks: Check = ({ network }) => [
  ...missingIpv4(network?.adminCidrs ?? []),
  ...(network?.adminCidrs ?? []).flatMap((cidr, index): Problem[] => {
    if (cidr === undefined) return [];
    const path = `network.adminCidrs[${index}]`;
    const family = cidr.includes(":") ? "ipv6" : "ipv4";
    const fix = settingFix(
      path,
      family === "ipv4" ? "<your public IPv4 address>/32" : "<your public IPv6 prefix>/64",
    );
    if (prefixLengthOf(cidr) < minimumAdminPrefixLength[family]) {
      const message = `expected /${minimumAdminPrefixLength[family]} or smaller, got ${formatValue(cidr)}; the Kubernetes and Talos APIs must not be open to the internet`;
      return [{ path, message, ...fix }];
    }
    return notPublic(cidr).map((message) => ({ path, message, ...fix }));
  }),
  ...(network?.kubernetesCidrs ?? []).flatMap((cidr, index): Problem[] => {
    const path = `network.kubernetesCidrs[${index}]`;
    const messages = cidr === undefined ? [] : notPublic(cidr);
    return messages.map((message) => ({ path, message, ...removalFix(path) }));
  }),
];
