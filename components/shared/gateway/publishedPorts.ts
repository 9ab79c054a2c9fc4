import { featurePortsOf, portText, publicPortsOf } from "../../../config/model/network/ports";
import type { Settings } from "../../../config/sections/settings";

type PublishedPort = Settings["network"]["publishedPorts"][number];

/**
 * The ports that the VPS open to the internet: those of the stack file, its applications and features, and port 53
 * if there are DNS zones. DNS needs TCP for large responses and for clients that retry truncated ones.
 */
export function publishedPorts({
  network,
  dns,
  apps = [],
  features,
}: Pick<Settings, "network" | "dns"> &
  Partial<Pick<Settings, "apps" | "features">>): PublishedPort[] {
  const listed = network.publishedPorts.map(portText);
  const dnsProtocols = dns.zones.length === 0 ? [] : (["udp", "tcp"] as const);
  const needed = [
    ...dnsProtocols.map((protocol) => ({ protocol, port: 53, description: "DNS" })),
    ...publicPortsOf(apps),
    ...featurePortsOf(features),
  ];
  return [...network.publishedPorts, ...needed.filter((port) => !listed.includes(portText(port)))];
}
