import { isIPv4 } from "node:net";
import { contains } from "../../../base/cidr";
import type { CoreSettings } from "../../sections/settings";
import { privateDomains, privateNetworks, unusableNetworks } from "../../../base/specialNetworks";
import type { ValidParts } from "../../sections/values/validParts";
import { topologyOf } from "../nodes/topology";
import { isWithin } from "../../sections/values/dnsNames";

/** Where the host names of the Gateway point: addresses, or one name. Undefined for one that the stack file does not have. */
export function recordTargets(settings: ValidParts<CoreSettings>): readonly (string | undefined)[] {
  const { dns, gateway } = settings;
  if (dns?.target !== undefined) return [dns.target];
  if (gateway?.proxy !== undefined) return [gateway.proxy.address];
  const { entry } = topologyOf(settings);
  if (entry.address !== undefined) return [entry.address];
  return entry.nodes.map((node) => {
    if (node.site === "home") return node.address;
    return node.site === "vps" ? node.primaryIpv4?.address : undefined;
  });
}

/** The second one is that of DS-Lite (RFC 6333). */
const carrierNetworks = ["100.64.0.0/10", "192.0.0.0/29"];

/** Who reaches an address or a name, judged by its text. Loopback counts as public: the lab's servers use it. */
export function scopeOf(target: string): "public" | "private" | "carrier-grade NAT" {
  if (!isIPv4(target))
    return privateDomains.some((domain) => isWithin(target, domain)) ? "private" : "public";
  if (carrierNetworks.some((cidr) => contains(cidr, target))) return "carrier-grade NAT";
  const isPrivate = [...privateNetworks, ...unusableNetworks].some(({ cidr }) =>
    contains(cidr, target),
  );
  return isPrivate ? "private" : "public";
}
