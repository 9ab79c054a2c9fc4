import { isIPv4 } from "node:net";
import { homeSiteOf } from "../absentKeys";
import { contains } from "../cidr";
import { editFix } from "../fix";
import { topologyOf } from "../planning/topology";
import { formatValue, type Problem } from "../problem";
import type { PartialSettings } from "./check";

/**
 * Warns of a server in the home network whose client runs on a VPS: KubeSpan routes only the addresses of
 * nodes. A VPN of the owner may add the route.
 */
export function unreachableServer(
  path: string,
  host: string | undefined,
  settings: PartialSettings,
): readonly Problem[] {
  const lan = homeSiteOf(settings)?.lanCidr;
  if (host === undefined || lan === undefined || !isIPv4(host) || !contains(lan, host)) return [];
  if (topologyOf(settings).core !== "vps") return [];
  const message = `expected a server that the VPS reach, got ${formatValue(host)} in the home network; cert-manager runs on a VPS, and KubeSpan connects only nodes`;
  const fix = editFix(`write a public address of the server at hybrid:${path}`);
  return [{ path, message, ...fix, isWarning: true }];
}
