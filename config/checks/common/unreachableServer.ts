import { isIPv4 } from "node:net";
import { homeSiteOf } from "../../sections/absentKeys";
import { contains } from "../../../base/cidr";
import { editFix } from "../../problems/fix";
import { topologyOf } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import type { Site } from "../../sections/settings";
import { privateNetworks } from "../../../base/specialNetworks";
import { homeNodesOf, type PartialSettings } from "./check";

/** Only the router of a home network resolves these. */
const lanName = /\.(lan|local|localdomain|home|home\.arpa|fritz\.box)\.?$/;

/**
 * Warns of a server in a private network whose client runs on a VPS: KubeSpan routes only the addresses of
 * nodes. A VPN of the owner may add the route.
 *
 * @param client its default site is the core site
 */
export function unreachableServer(
  path: string,
  host: string | undefined,
  settings: PartialSettings,
  client: { readonly name: string; readonly site?: Site | undefined } = { name: "cert-manager" },
): readonly Problem[] {
  if (host === undefined || !(isIPv4(host) || lanName.test(host))) return [];
  if ((client.site ?? topologyOf(settings).core) !== "vps") return [];
  const isIn = (cidr: string | undefined): boolean =>
    cidr !== undefined && isIPv4(host) && contains(cidr, host);
  const { network } = settings;
  const routed = [
    network?.podCidr,
    network?.serviceCidr,
    ...homeNodesOf(settings).map(({ node }) => node.address),
  ];
  const unrouted = [homeSiteOf(settings)?.lanCidr, ...privateNetworks.map(({ cidr }) => cidr)];
  if (routed.some(isIn) || !(lanName.test(host) || unrouted.some(isIn))) return [];
  const message = `expected a server that the VPS reach, got ${formatValue(host)} in a private network; ${client.name} runs on a VPS, and KubeSpan connects only nodes`;
  const fix = editFix(
    `write a public address of the server at hybrid:${path}, or a host name if a VPN of yours adds the route`,
  );
  return [{ path, message, ...fix, isWarning: true }];
}
