import type { NodeSettings } from "../../config/schema";

export const tokenRunbook = "docs/runbooks/replace-nodes.md#the-token-is-rejected";

/** @param output of the failed preview for a node of this site */
export function rejectedToken(site: NodeSettings["site"], output: string): readonly string[] {
  if (!/\(unauthorized|\(401\)|HTTP 401/.test(output)) return [];
  const key = site === "vps" ? "hcloudToken" : "proxmoxApiToken";
  return [`hybrid:${key}: the token in the state is rejected. Fix: follow ${tokenRunbook}`];
}
