import { isIP } from "node:net";
import { contains } from "../../../base/cidr";
import { loopbackNetworks, privateDomains, privateNetworks } from "../../../base/specialNetworks";

/** Whether the host of a URL is an address or a name that the internet does not have. */
export function isPrivateHost(hostname: string): boolean {
  const host = hostname.replace(/^\[(.*)\]$/, "$1").replace(/\.$/, "");
  return isIP(host) === 0
    ? privateDomains.some((domain) => `.${host}`.endsWith(`.${domain}`))
    : [...privateNetworks, ...loopbackNetworks].some(({ cidr }) => contains(cidr, host));
}
