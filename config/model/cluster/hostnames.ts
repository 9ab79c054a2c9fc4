import { privateRoots } from "../network/trustedRoots";
import type { Settings } from "../../sections/settings";
import { featureHostnames } from "../network/gatewayListeners";
import { publicHostnames } from "../network/appAccess";
import { recordTargets } from "../dns/recordTargets";
import { topologyOf } from "../nodes/topology";
import { managedZones } from "../dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";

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
 * Type and values of the record of each host name of the Gateway.
 *
 * @param deployed address of each node by name, where it is known
 */
export function gatewayRecord(
  settings: Settings,
  deployed: ReadonlyMap<string, string>,
): Omit<ManualRecord, "name"> {
  const { dns, gateway } = settings;
  const { nodes } = topologyOf(settings).entry;
  const values = recordTargets(settings).map((target, index) => {
    const name = gateway.proxy ? "your proxy" : (nodes[index]?.name ?? "");
    return target ?? deployed.get(name) ?? `<address of ${name}>`;
  });
  return { type: dns.target === undefined || isAddress(dns.target) ? "A" : "CNAME", values };
}

/** The records of the host names that no ExternalDNS manages. The target has its own. */
export function manualRecords(
  settings: Settings,
  deployed: ReadonlyMap<string, string> = new Map(),
): readonly ManualRecord[] {
  const record = gatewayRecord(settings, deployed);
  const zones = managedZones(settings.dns);
  return gatewayNames(settings)
    .filter((name) => name !== settings.dns.target && !zones.some((zone) => isWithin(name, zone)))
    .map((name) => ({ name, ...record }));
}
