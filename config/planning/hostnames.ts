import { privateRoots } from "../certificates/roots";
import type { Settings } from "../schema";
import { featureHostnames } from "./apps";
import { publicHostnames } from "./homeAccess";
import { topologyOf } from "./topology";
import { managedZones } from "./zones/managedZones";
import { isWithin } from "./zones/names";

type HostnameSettings = Partial<Pick<Settings, "gateway" | "apps" | "features">>;

/** The host names in the stack file that lead to the Gateway. */
export const gatewayNames = (settings: HostnameSettings): readonly string[] => [
  ...new Set([
    ...(settings.gateway?.hostnames ?? []),
    ...publicHostnames(settings.apps ?? []),
    ...featureHostnames(settings).map(({ hostname }) => hostname),
  ]),
];

/** The roots that a client of a URL needs: those of the owner's authority, if the Gateway serves its host. */
export function rootsFor(
  url: string,
  settings: HostnameSettings & Partial<Pick<Settings, "certificates">>,
): string | undefined {
  const isOwn = gatewayNames(settings).includes(new URL(url).hostname);
  return isOwn ? privateRoots(settings.certificates ?? {}) : undefined;
}

/** A DNS record that the owner creates. */
export interface ManualRecord {
  readonly name: string;
  readonly type: "A" | "CNAME";
  readonly values: readonly string[];
}

export const isAddress = (target: string): boolean => /^[\d.]+$/.test(target);

/**
 * The records of the host names that no ExternalDNS manages.
 *
 * @param deployed address of each node by name, where it is known
 */
export function manualRecords(
  settings: Settings,
  deployed: ReadonlyMap<string, string> = new Map(),
): readonly ManualRecord[] {
  const { dns, gateway } = settings;
  const { entry } = topologyOf(settings);
  const ofNodes = entry.nodes.map(
    (node) =>
      (node.site === "home" ? node.address : node.primaryIpv4?.address) ??
      deployed.get(node.name) ??
      `<address of ${node.name}>`,
  );
  const target = dns.target ?? (gateway.proxy ? "<address of your proxy>" : entry.address);
  const type = dns.target === undefined || isAddress(dns.target) ? "A" : "CNAME";
  const zones = managedZones(dns);
  return gatewayNames(settings)
    .filter((name) => !zones.some((zone) => isWithin(name, zone)))
    .map((name) => ({ name, type, values: target === undefined ? ofNodes : [target] }));
}
