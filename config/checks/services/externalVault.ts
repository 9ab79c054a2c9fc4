import { isIP } from "node:net";
import { contains } from "../../../base/cidr";
import { placeholder, removalFix, settingFix } from "../../problems/fix";
import { hasSite, topologyOf } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import {
  loopbackNetworks,
  privateNetworks,
  type SpecialNetwork,
} from "../../../base/specialNetworks";
import { rootProblems } from "../common/certificateAuthority";
import type { Check, PartialSettings } from "../common/check";
import { credentialProblems } from "../common/endpoints";

const path = "vault.external.url";

function urlProblems(url: string, settings: PartialSettings): readonly Problem[] {
  const withCredentials = credentialProblems({ path, url });
  if (withCredentials.length > 0) return withCredentials;
  const { hostname, origin, pathname } = new URL(url);
  const host = hostname.replaceAll(/[[\]]/g, "");
  const isIn = (networks: readonly SpecialNetwork[]): boolean =>
    isIP(host) !== 0 && networks.some(({ cidr }) => contains(cidr, host));
  const unreachable = (clients: string, reason: string): readonly Problem[] => [
    {
      path,
      message: `expected a server that ${clients} reach, got ${formatValue(host)}; ${reason}`,
      ...settingFix(path, placeholder("URL that all nodes reach")),
    },
  ];
  if (host === "localhost" || isIn(loopbackNetworks)) {
    return unreachable("pods", "in a pod, that is the pod itself");
  }
  // The provider of `csi` runs on every node.
  const hasVpsClient = settings.vault?.csi
    ? hasSite(settings, "vps")
    : topologyOf(settings).core === "vps";
  if (hasVpsClient && isIn(privateNetworks)) {
    const reason =
      "KubeSpan connects only nodes. If a VPN of yours adds the route, use a host name";
    return unreachable("the VPS", reason);
  }
  if (/^\/*$/.test(pathname)) return [];
  const message = `expected a URL without a path, got the path ${formatValue(pathname)}; the clients add the path of the API`;
  return [{ path, message, ...settingFix(path, origin) }];
}

/** What only a Vault in the cluster can do. */
const ownOnly = {
  snapshots: "the program cannot back up an external OpenBao",
  oidc: "the program does not configure the login of people at an external OpenBao",
} as const;

/** Checks address and roots of an external OpenBao, and the keys that it excludes. */
export const externalVault: Check = (settings) => {
  const { external, ...vault } = settings.vault ?? {};
  if (external === undefined) return [];
  const { url, ca, caFile } = external;
  return [
    ...(url === undefined ? [] : urlProblems(url, settings)),
    ...(ca === undefined ? [] : rootProblems("vault.external", ca, caFile)),
    ...Object.entries(ownOnly)
      .filter(([key]) => key in vault)
      .map(([key, reason]) => ({
        path: `vault.${key}`,
        message: `expected none with vault.external, got some; ${reason}`,
        ...removalFix(`vault.${key}`),
      })),
  ];
};
