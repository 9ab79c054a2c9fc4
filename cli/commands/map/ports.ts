import { firewallRules } from "../../../components/talosNode/machines/firewallRules";
import { publishedPorts } from "../../../components/shared/gateway/publishedPorts";
import { appsIn } from "../../../platform/apps/model/resolved";
import { featurePortsOf, portText, publishedPortsOf } from "../../../config/model/network/ports";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings, Site } from "../../../config/sections/settings";

export interface OpenPort {
  readonly site: Site;
  /** Such as `443/tcp`. */
  readonly port: string;
  readonly clients: "Internet" | "Administrators" | "LAN";
  /** The networks of the administrators. */
  readonly sources?: readonly string[];
  readonly purpose: string;
}

const vpsPorts = (settings: Settings): readonly OpenPort[] =>
  firewallRules({ ...settings.network, publishedPorts: publishedPorts(settings) })
    .toSorted((a, b) => Number(a.port) - Number(b.port))
    .map(({ port, protocol, sourceIps, description }) => ({
      site: "vps",
      port: `${port}/${protocol}`,
      ...(sourceIps.includes("0.0.0.0/0")
        ? { clients: "Internet" }
        : { clients: "Administrators", sources: sourceIps }),
      purpose: description.replace(", administrators", ""),
    }));

/** What the nodes at home offer to clients. They have no firewall of their own. */
function homePorts(settings: Settings): readonly OpenPort[] {
  const { entry, homeEntry } = topologyOf(settings);
  const isEntry = entry.site === "home";
  const hasApi = settings.nodes.some(
    ({ site, role }) => site === "home" && role === "controlplane",
  );
  const ofApps = appsIn(settings)
    .filter((app) => isEntry || isHomeOnly(app))
    .flatMap((app) =>
      publishedPortsOf(app).map((port) => [portText(port), `Application ${app.name}`] as const),
    );
  const ports: readonly (readonly [string, string] | false)[] = [
    isEntry && ["80/tcp", "HTTP"],
    isEntry && settings.gateway.proxy?.tls !== false && ["443/tcp", "HTTPS"],
    homeEntry.length > 0 && ["443/tcp", "Home proxy"],
    ...ofApps,
    ...featurePortsOf(settings.features).map(
      (port) => isEntry && ([portText(port), port.description] as const),
    ),
    hasApi && ["6443/tcp", "Kubernetes API"],
    ["50000/tcp", "Talos API"],
  ];
  return ports
    .filter((open) => open !== false)
    .map(([port, purpose]) => ({ site: "home", port, clients: "LAN", purpose }));
}

export const openPorts = (settings: Settings): readonly OpenPort[] =>
  topologyOf(settings).sites.flatMap((site) =>
    site === "vps" ? vpsPorts(settings) : homePorts(settings),
  );
