import { homeSiteOf } from "../../sections/absentKeys";
import { contains, isNetwork, networkOf } from "../../../base/cidr";
import { placeholder, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { loopbackNetworks, privateNetworks } from "../../../base/specialNetworks";
import type { PartialSettings } from "../common/check";

/** Checks that only private networks count as the home network's clients. */
export function clientNetworks(settings: PartialSettings): readonly Problem[] {
  // The lab's home LAN is on loopback.
  const allowed = [...privateNetworks, ...loopbackNetworks];
  return (homeSiteOf(settings)?.clientCidrs ?? []).flatMap((cidr, index): Problem[] => {
    if (cidr === undefined) return [];
    const path = `sites.home.clientCidrs[${index}]`;
    if (!allowed.some((network) => contains(network.cidr, cidr))) {
      const message = `expected a private network, got ${formatValue(cidr)}; 'access: home' admits no client from the internet`;
      return [{ path, message, ...settingFix(path, placeholder("home network")) }];
    }
    if (isNetwork(cidr)) return [];
    const message = `expected a network without host bits, got ${formatValue(cidr)}`;
    return [{ path, message, ...settingFix(path, networkOf(cidr)) }];
  });
}
