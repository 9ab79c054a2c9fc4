import ipaddr from "ipaddr.js";
import type { FailedConnection } from "../../../components/shared/kubernetes/failedConnections";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { contains } from "../../../base/cidr";
import { hasSite } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { settingsPlace } from "../../../config/problems/wording";
import { lookupVariable, publicAddress } from "./publicAddress";

export const talosPort = 50000;
export const kubernetesPort = 6443;

const isPublic = (host: string): boolean =>
  ipaddr.IPv4.isValidFourPartDecimal(host) && ipaddr.parse(host).range() === "unicast";

export const isAdmitted = (cidrs: readonly string[], address: string): boolean =>
  cidrs.some((cidr) => contains(cidr, address));

/**
 * The address with which this machine has tried to reach a server. The default service is asked only about a server
 * on the internet, so never in a lab.
 */
export async function addressTowards(
  hosts: readonly string[],
  interruption: AbortSignal,
  env = process.env,
): Promise<string | undefined> {
  const mayAsk = env[lookupVariable] === undefined ? hosts.some(isPublic) : hosts.length > 0;
  const address = mayAsk ? await publicAddress(env, interruption) : undefined;
  return address !== undefined && isPublic(address) ? address : undefined;
}

export const refusalText = (address: string, adminCidrs: readonly string[]): string =>
  `hybrid:network.adminCidrs: expected the public address of this machine, ${address}, got ${adminCidrs.join(", ")}. ` +
  "The firewall at Hetzner refuses its connections to the nodes";

export const refusalFix = (stack: string, address: string): string =>
  `Fix: run 'hybrid up --stack ${stack}' on a terminal, which offers to replace the old address. ` +
  `Or first add ${address}/32 to that list in ${settingsPlace(stack)}`;

/** The message for failed connections that the firewall explains. */
export async function explainFailures(
  stack: string,
  settings: Pick<Settings, "network" | "nodes" | "addedWorkers">,
  failed: readonly FailedConnection[],
  interruption: AbortSignal,
  env = process.env,
): Promise<string | undefined> {
  if (!hasSite(settings, "vps")) return undefined;
  const atHome = allNodes(settings).flatMap((node) => (node.site === "home" ? [node.address] : []));
  const toServers = failed.filter(
    ({ host, port }) => [talosPort, kubernetesPort].includes(port) && !atHome.includes(host),
  );
  const hosts = toServers.map(({ host }) => host);
  const address = await addressTowards(hosts, interruption, env);
  const { adminCidrs, kubernetesCidrs } = settings.network;
  if (address === undefined || isAdmitted(adminCidrs, address)) return undefined;
  const isOnlyKubernetes = toServers.every(({ port }) => port === kubernetesPort);
  if (isOnlyKubernetes && isAdmitted(kubernetesCidrs, address)) return undefined;
  return `${refusalText(address, adminCidrs)}. ${refusalFix(stack, address)}`;
}
