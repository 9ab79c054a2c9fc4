import { contains } from "../cidr";
import { editFix, placeholder, settingFix } from "../fix";
import { featureHostnames } from "../planning/apps";
import { publicHostnames } from "../planning/homeAccess";
import { extendsCoreDns } from "../planning/ownNames";
import { hasSite } from "../planning/topology";
import { formatValue, type Problem } from "../problem";
import { appsOf } from "./appEntries";
import { type Check, homeNodesOf, type PartialSettings } from "./check";

const path = "gateway.proxy.address";
const fix = settingFix(path, placeholder("address of your proxy"));
/** The home network of the lab is elsewhere in 127.0.0.0/8. */
const noHosts = ["0.0.0.0/8", "127.0.0.0/24", "169.254.0.0/16", "224.0.0.0/3"];

function proxyAddress(settings: PartialSettings, address: string): readonly Problem[] {
  const { gateway, network } = settings;
  const own = [gateway?.address, ...homeNodesOf(settings).map(({ node }) => node.address)];
  const networks = [...noHosts, network?.podCidr, network?.serviceCidr];
  const isInside =
    own.includes(address) || networks.some((cidr) => cidr && contains(cidr, address));
  const message = `expected the address of a host outside the cluster, got ${formatValue(address)}`;
  return isInside ? [{ path, message, ...fix }] : [];
}

/** Warns of a cluster that depends on the router to reach its own host names. */
function routerWarnings(settings: PartialSettings): readonly Problem[] {
  const { gateway, cluster } = settings;
  const [hostname] = [
    ...featureHostnames(settings).map((one) => one.hostname),
    ...publicHostnames(appsOf(settings).map(({ app }) => app)),
    ...(gateway?.hostnames ?? []),
  ];
  if (hostname === undefined || hasSite(settings, "vps") || !hasSite(settings, "home")) return [];
  const names = `the cluster's host names, such as ${hostname}`;
  if (gateway?.proxy !== undefined && gateway.proxy.address === undefined) {
    const message = `expected the address of your proxy, got none; without it, network policies or the router can block pods that call ${names}`;
    return [{ path, message, ...fix, isWarning: true }];
  }
  const version = cluster?.kubernetesVersion;
  if (version === undefined || extendsCoreDns(version)) return [];
  return [
    {
      path: "cluster.kubernetesVersion",
      message: `expected v1.36.0 or newer, got ${formatValue(version)}; until then, pods depend on the router to reach ${names}`,
      ...editFix("upgrade Kubernetes (docs/upgrades.md)"),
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
  ];
};
