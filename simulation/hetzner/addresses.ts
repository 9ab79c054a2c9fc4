import ipaddr from "ipaddr.js";
import { rangeOf } from "../../base/cidr";
import { setting } from "../settings";
import { VendorError } from "../vendorError";
import type { HetznerCloud } from "./cloud";

/** Setting with the network of the public addresses. Each lab has its own. */
export const publicCidrSetting = "network.publicCidr";
const defaultPublicCidr = "127.20.0.0/24";

/** The next unused public address. Released addresses are reused last. */
export function nextIpv4(cloud: HetznerCloud): string {
  const cidr = setting(cloud.store, publicCidrSetting, defaultPublicCidr);
  const { first, last } = rangeOf(cidr);
  const hosts = Number(last - first) - 1;
  const used = new Set(cloud.all("primary_ip").map(({ ip }) => ip));
  for (let attempt = 0; attempt < hosts; attempt += 1) {
    const index = (cloud.store.next("hetzner address") - 1) % hosts;
    const number = Number(first) + 1 + index;
    const octets = [number >>> 24, (number >>> 16) & 255, (number >>> 8) & 255, number & 255];
    const address = new ipaddr.IPv4(octets).toString();
    if (!used.has(address)) return address;
  }
  throw new VendorError(`all ${hosts} addresses of ${cidr} are used`, "resource_unavailable");
}
