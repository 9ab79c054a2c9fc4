import { homeSiteOf } from "../../config/sections/absentKeys";
import { calledNames } from "../apps/model/calls";
import type { AppSettings } from "../apps/section";
import { serviceAddress } from "../../base/cidr";
import type { Plan } from "../../config/model/plans/plan";
import type { Settings } from "../../config/sections/settings";
import { hasSite, isUntainted, topologyOf } from "../../config/model/nodes/topology";
import { isHomeOnly } from "../../config/model/network/appAccess";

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
