import { contains } from "../../../base/cidr";
import { placeholder, settingFix } from "../../problems/fix";
import { formatValue } from "../../problems/problem";
import { privateNetworks, unusableNetworks } from "../../../base/specialNetworks";
import { type Check, vpsNodesOf } from "../common/check";

/** Rejects a VPS without a public address. Loopback is valid in the lab. */
export const publicAddresses: Check = (settings) =>
  vpsNodesOf(settings).flatMap(({ path: nodePath, node }) => {
    const address = node.primaryIpv4?.address;
    if (address === undefined) return [];
    const path = `${nodePath}.primaryIpv4.address`;
    return [...privateNetworks, ...unusableNetworks]
      .filter(({ cidr }) => contains(cidr, address))
      .map(({ cidr, purpose }) => ({
        path,
        message: `expected a public address, got ${formatValue(address)}, which is in ${cidr} (${purpose}); home nodes could not reach this VPS`,
        ...settingFix(path, placeholder("address from 'hcloud primary-ip list'")),
      }));
  });
