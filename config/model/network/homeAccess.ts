import { containers } from "../../../catalog/containers";
import { homeSiteOf } from "../../sections/absentKeys";
import { calledNames } from "../../sections/values/appCalls";
import type { AppSettings } from "../../sections/app";
import { serviceAddress } from "../../base/cidr";
import type { Plan, PlannedPods } from "../features/plan";
import type { Settings } from "../../sections/settings";
import { hasSite, isUntainted, type TopologySettings, topologyOf } from "../nodes/topology";
import { managedZones } from "../dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import type { DnsSettings } from "../dns/parseZones";

/* What applications with `access: home` need of a cluster. */

/** Namespace of the home proxy and the home resolver. */
export const homeNamespace = "home-access";

type Access = { readonly access?: string | undefined } | undefined;

/** Whether only the LAN reaches an application. */
export const isHomeOnly = (app: Access): boolean => app?.access === "home";

/** The host names of applications that the Gateway serves. */
export const publicHostnames = (
  apps: readonly Pick<AppSettings, "access" | "hostname">[],
): readonly string[] => apps.flatMap((app) => (isHomeOnly(app) ? [] : (app.hostname ?? [])));

/** The host names that the home proxy serves. */
export const homeHostnames = (
  apps: readonly Pick<AppSettings, "access" | "hostname">[],
): readonly string[] => apps.filter(isHomeOnly).flatMap(({ hostname = [] }) => hostname);

/** The names in the proxy's certificate. Certificates are public, so wildcards stand for the host names. */
export function homeCertificateNames(
  dns: DnsSettings,
  hostnames: readonly string[],
): readonly string[] {
  const zones = managedZones(dns);
  const names = hostnames.map((hostname) => {
    const parent = hostname.slice(hostname.indexOf(".") + 1);
    return zones.some((zone) => isWithin(parent, zone)) ? `*.${parent}` : hostname;
  });
  return [...new Set(names)].sort();
}

/** The names of the applications with `access: home`, and of all that they call, also indirectly. */
export function neededAtHome(
  apps: readonly Pick<AppSettings, "name" | "access" | "calls">[],
): ReadonlySet<string> {
  const needed = new Set(apps.filter(isHomeOnly).map(({ name }) => name));
  // The loop also visits the names that it adds.
  for (const name of needed) {
    for (const called of calledNames(apps.find((app) => app.name === name)?.calls))
      needed.add(called);
  }
  return needed;
}

/** The pods on each home node that runs workloads. */
export function homeAccessPods(
  settings: Pick<TopologySettings, "nodes" | "apps">,
): readonly PlannedPods[] {
  if (!settings.apps?.some(isHomeOnly)) return [];
  const pods = (name: string, size: PlannedPods["size"]): PlannedPods => ({
    name,
    placement: "home",
    size,
  });
  return [
    ...(topologyOf(settings).homeEntry.length > 0
      ? [pods("home proxy", containers.homeProxy)]
      : []),
    ...(hasSite(settings, "vps") ? [pods("home resolver", containers.coreDns)] : []),
  ];
}

/** The home network, as these applications see it. */
export interface HomeAccess {
  /** Networks of the clients. */
  readonly clientCidrs: readonly string[];
  /** Addresses of the home nodes that run workloads. Clients connect to them. */
  readonly addresses: readonly string[];
  /** Sources that are no clients: pods, and the home nodes, behind whose addresses pods also connect. */
  readonly clusterCidrs: readonly string[];
  /** Address of the home resolver. Undefined without a VPS, where the cluster's CoreDNS is at home. */
  readonly resolver: string | undefined;
  /** Whether the control plane can lose sight of the only node that these pods can run on. */
  readonly staysOnNode: boolean;
  /** The pods that forward clients from outside the LAN. */
  readonly tunnel?: NonNullable<Plan["homeTunnel"]> & {
    readonly podCidr: string;
    /** Of the Service at which they reach the home proxy. */
    readonly proxyAddress: string;
  };
}

/** Undefined if no node at home runs workloads, which the checks refuse beside `access: home`. */
export function homeAccessOf(
  settings: Partial<Pick<Settings, "cluster" | "features" | "network" | "nodes" | "sites">>,
): HomeAccess | undefined {
  const { cluster, network, nodes = [] } = settings;
  const site = homeSiteOf(settings);
  const atHome = nodes.filter((node) => node.site === "home");
  const addresses = atHome.filter(isUntainted).map(({ address }) => address);
  if (site === undefined || network === undefined || addresses.length === 0) return undefined;
  const [tunnel] = (settings.features ?? []).flatMap(({ plan }) => plan.homeTunnel ?? []);
  return {
    clientCidrs: site.clientCidrs ?? [site.lanCidr],
    addresses: addresses.sort(),
    clusterCidrs: [network.podCidr, ...atHome.map(({ address }) => `${address}/32`).sort()],
    resolver: hasSite({ nodes }, "vps") ? serviceAddress(network.serviceCidr, 12) : undefined,
    staysOnNode: addresses.length === 1 && topologyOf({ cluster, nodes }).core === "vps",
    ...(tunnel && {
      tunnel: {
        ...tunnel,
        podCidr: network.podCidr,
        proxyAddress: serviceAddress(network.serviceCidr, 13),
      },
    }),
  };
}
