import { existsSync } from "node:fs";
import { type Json, textAt } from "../../../../config/json";
import type { Settings } from "../../../../config/schema";
import { type Finding, ok } from "../../checks/check";
import { type ClusterCheck, lackingPeers, type VerifyContext } from "../check";
import { failed, notChecked, notJoined } from "../diagnosis";
import { inBatches } from "../inBatches";
import { nodeAddresses } from "../nodeAddresses";

/** Talos updates the states every 30 seconds. */
const settleSeconds = 35;
const requestSeconds = 15;

/** `talosctl` prints one indented JSON document for each peer. */
const peersIn = (output: string): readonly Json[] =>
  (output.match(/^\{$.*?^\}$/gms) ?? []).map((text) => JSON.parse(text) as Json);

/**
 * Judges the output of `talosctl get kubespanpeerstatuses`. Only the expected peers count: a removed node, and the
 * former key of a replaced one, stay in the list until the discovery service forgets them.
 */
export function peerFindings(
  { name, address }: { readonly name: string; readonly address: string },
  expected: readonly string[],
  output: string,
  { cluster, nodes }: Pick<Settings, "cluster" | "nodes">,
): readonly Finding[] {
  const peers = peersIn(output);
  const statesOf = (peer: string): readonly string[] =>
    peers
      .filter((one) => textAt(one, "spec", "label") === peer)
      .map((one) => textAt(one, "spec", "state"));
  const unknown = expected.filter((peer) => statesOf(peer).length === 0);
  const down = expected.filter((peer) => !unknown.includes(peer) && !statesOf(peer).includes("up"));
  const findings: Finding[] = [];
  if (unknown.length > 0) {
    // Talos has no rule for the address of an unknown peer, whatever `allowDownPeerBypass` is.
    findings.push(
      failed(name, `has not discovered ${unknown.join(", ")}, so packets to it are not encrypted`, {
        cause:
          "a node is off, or does not reach the discovery service (docs/network.md#discovery-service)",
        fix: `talosctl --nodes ${address} logs controller-runtime | grep -i discovery`,
      }),
    );
  }
  if (down.length > 0) {
    const effect = cluster.allowDownPeerBypass ? "not encrypted" : "dropped";
    const isAtHome = nodes.every(
      (node) => node.site === "home" || ![name, ...down].includes(node.name),
    );
    findings.push(
      failed(name, `has no tunnel to ${down.join(", ")}, so packets to it are ${effect}`, {
        cause: `a node is off, or ${isAtHome ? "the firewall of Proxmox" : "a router or firewall"} drops 51820/udp`,
        fix: `start the node, or allow that port; 'talosctl --nodes ${address} get kubespanpeerspecs' lists the endpoints that it tries`,
      }),
    );
  }
  return findings.length > 0 ? findings : [ok(name, "every peer is up")];
}

/** The control planes also reach a home node from outside its LAN, but not without its tunnel. */
async function fromNode(
  { settings, talosconfig, run, interruption }: VerifyContext,
  node: { readonly name: string; readonly address: string },
  expected: readonly string[],
): Promise<readonly Finding[]> {
  const args = ["get", "kubespanpeerstatuses", "--output=json", `--nodes=${node.address}`];
  let reason = "";
  for (const endpoint of [[], [`--endpoints=${node.address}`]]) {
    const { code, stdout, stderr } = await run("talosctl", [...args, ...endpoint], {
      variables: { TALOSCONFIG: talosconfig },
      signal: interruption,
      interrupts: "nobody",
      timeoutSeconds: requestSeconds,
    });
    if (code === 0) return peerFindings(node, expected, stdout, settings);
    reason = stderr.trim().replaceAll(/\s+/g, " ") || "timeout";
  }
  const fix = /certificate|config/.test(reason)
    ? "unset TALOSCONFIG; hybrid credentials"
    : "start the node, or run it from a machine that reaches its port 50000";
  return [notChecked(node.name, `the Talos API does not respond: ${reason}`, fix)];
}

export const kubeSpan: ClusterCheck = {
  title: "reading the peers of KubeSpan",
  lacking: lackingPeers,
  run: async (context) => {
    const { sandbox, settings, talosconfig } = context;
    if (!existsSync(talosconfig))
      return [notChecked(talosconfig, "does not exist", "hybrid credentials")];
    const addresses = await nodeAddresses(sandbox);
    const names = settings.nodes.map(({ name }) => name);
    return inBatches(names, async (name) => {
      const address = addresses.get(name);
      if (address === undefined) return notJoined(name);
      const others = names.filter((other) => other !== name);
      return sandbox.until(
        () => fromNode(context, { name, address }, others),
        (findings) => findings.every(({ outcome }) => outcome !== "problem"),
        settleSeconds,
      );
    });
  },
};
