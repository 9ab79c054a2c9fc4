import ipaddr from "ipaddr.js";
import { settingOf } from "../../sections/backup";
import { contains } from "../../../base/cidr";
import { editFix, placeholder, settingFix } from "../../problems/fix";
import { featureHostnames } from "../../model/network/gatewayListeners";
import { publicHostnames } from "../../model/network/appAccess";
import { extendsCoreDns } from "../../model/cluster/ownNames";
import { hasSite } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, homeNodesOf, type PartialSettings } from "../common/check";
import { bucketEndpoints } from "../network/privateServers";
import { listedApps } from "../common/readApps";

const path = "gateway.proxy.address";
const fix = settingFix(path, placeholder("address of your proxy"));
/** The home network of the lab is elsewhere in 127.0.0.0/8. */
const noHosts = ["0.0.0.0/8", "127.0.0.0/24", "169.254.0.0/16", "224.0.0.0/3"];

function proxyAddress(settings: PartialSettings, address: string): readonly Problem[] {
  const { gateway, network } = settings;
  const own = [gateway?.address, ...homeNodesOf(settings).map(({ node }) => node.address)];
  const lan = settings.sites?.home?.lanCidr;
  if (lan !== undefined)
    own.push(
      ...[ipaddr.IPv4.networkAddressFromCIDR(lan), ipaddr.IPv4.broadcastAddressFromCIDR(lan)].map(
        String,
      ),
    );
  const networks = [...noHosts, network?.podCidr, network?.serviceCidr];
  const isInside =
    own.includes(address) || networks.some((cidr) => cidr && contains(cidr, address));
  const message = `expected the address of a host outside the cluster, got ${formatValue(address)}`;
  return isInside ? [{ path, message, ...fix }] : [];
}

/** The host names of a Gateway behind a router. */
const namesAtHome = (settings: PartialSettings): readonly (string | undefined)[] =>
  hasSite(settings, "vps") || !hasSite(settings, "home")
    ? []
    : [
        ...featureHostnames(settings).map((route) => route.hostname),
        ...publicHostnames(listedApps(settings).map(({ app }) => app)),
        ...(settings.gateway?.hostnames ?? []),
      ];

/** Warns of servers that share a name with the Gateway, and to which only a forward of the router leads. */
function sharedNames(settings: PartialSettings): readonly Problem[] {
  const { appBackups, smtp } = settings;
  const names = namesAtHome(settings);
  const buckets = new Map(bucketEndpoints(settings));
  if (appBackups) buckets.set(settingOf(appBackups, "appBackups"), appBackups.endpoint);
  const servers = [...buckets].flatMap(([key, endpoint]) => {
    const url = URL.parse(endpoint ?? "");
    return url?.port ? [[`${key}.endpoint`, url.hostname] as const] : [];
  });
  return [...servers, ["smtp.host", smtp?.host] as const]
    .filter(([, host]) => host !== undefined && names.includes(host))
    .map(([key, host]) => ({
      path: key,
      message: `expected a host name that the Gateway does not have, got ${formatValue(host)}; inside the cluster, no forward of the router applies to it`,
      ...editFix("give that server its own host name"),
      isWarning: true,
    }));
}

/** Warns of a cluster that depends on the router to reach its own host names. */
function routerWarnings(settings: PartialSettings): readonly Problem[] {
  const { gateway, cluster } = settings;
  const [hostname] = namesAtHome(settings);
  if (hostname === undefined) return [];
  const names = `the cluster's host names, such as ${hostname}`;
  if (gateway?.proxy !== undefined && gateway.proxy.address === undefined) {
    const message = `expected the address of your proxy, got no valid one; without it, network policies or the router can block pods that call ${names}`;
    return [{ path, message, ...fix, isWarning: true }];
  }
  const version = cluster?.kubernetesVersion;
  if (version === undefined || extendsCoreDns(version)) return [];
  return [
    {
      path: "cluster.kubernetesVersion",
      message: `expected v1.36.0 or newer, got ${formatValue(version)}; until then, pods depend on the router to reach ${names}`,
      ...editFix("upgrade Kubernetes (docs/operate/operations.md#upgrade-talos-and-kubernetes)"),
      isWarning: true,
    },
  ];
}

/** Checks that the cluster can reach its own host names. */
export const ownNames: Check = (settings) => {
  const address = settings.gateway?.proxy?.address;
  return [
    ...(address === undefined ? [] : proxyAddress(settings, address)),
    ...routerWarnings(settings),
    ...sharedNames(settings),
  ];
};
