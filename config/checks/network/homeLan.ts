import { contains, prefixLengthOf, rangeOf } from "../../../base/cidr";
import { placeholder, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, homeNodesOf } from "../common/check";

/**
 * Checks that the router, the Gateway and all home nodes have a host address in the home LAN. Home nodes have no public
 * address, so they reach each other only there.
 */
export const homeLan: Check = (settings) => {
  const { lanCidr, gateway } = settings.sites?.home ?? {};
  if (lanCidr === undefined) return [];
  if (prefixLengthOf(lanCidr) > 30) {
    const path = "sites.home.lanCidr";
    const message = `expected /30 or larger, got ${formatValue(lanCidr)}, which has no address for a node in addition to the router`;
    return [{ path, message, ...settingFix(path, placeholder("home network")) }];
  }
  const hosts = [
    { path: "sites.home.gateway", address: gateway },
    ...homeNodesOf(settings).map(({ path, node }) => ({
      path: `${path}.address`,
      address: node.address,
    })),
    { path: "gateway.address", address: settings.gateway?.address },
  ];
  const { first, last } = rangeOf(lanCidr);
  return hosts.flatMap(({ path, address }): Problem[] => {
    if (address === undefined) return [];
    const fix = settingFix(path, placeholder(`address in ${lanCidr}`));
    if (!contains(lanCidr, address)) {
      const message = `expected an address in the home LAN ${lanCidr}, got ${formatValue(address)}`;
      return [{ path, message, ...fix }];
    }
    const number = rangeOf(address).first;
    if (number !== first && number !== last) return [];
    const kind = number === first ? "network" : "broadcast";
    const message = `expected a host address, got ${formatValue(address)}, the ${kind} address of ${lanCidr}`;
    return [{ path, message, ...fix }];
  });
};
