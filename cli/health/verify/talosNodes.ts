import { existsSync, readFileSync } from "node:fs";
import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { NodeSettings } from "../../../config/sections/settings";
import { readTalosconfig } from "../../stack/cluster/talosconfig";
import type { Finding } from "../checks/check";
import type { VerifyContext } from "./check";
import { notChecked, notJoined } from "./diagnosis";

export type TalosNode = Pick<NodeSettings, "name" | "role" | "site"> & { readonly address: string };

/** A look at a node that is cut off takes this long. */
export const requestSeconds = 8;

/** The talosconfig lists the nodes in the order of the stack file, without their names. An edit of the nodes makes it useless. */
const matches = (nodes: readonly NodeSettings[], addresses: readonly string[]): boolean =>
  nodes.length === addresses.length &&
  nodes.every((node, index) => node.site === "vps" || node.address === addresses[index]);

/** Runs a check of the Talos API, also for nodes that Kubernetes does not list. */
export async function onTalosNodes(
  { settings, talosconfig, joined }: VerifyContext,
  check: (nodes: readonly TalosNode[], client: ClientCredentials) => Promise<readonly Finding[]>,
  isChecked: (node: TalosNode) => boolean = () => true,
): Promise<readonly Finding[]> {
  if (!existsSync(talosconfig))
    return [notChecked(talosconfig, "does not exist", "hybrid credentials")];
  const { client, addresses } = readTalosconfig(readFileSync(talosconfig, "utf8"));
  // The talosconfig among the outputs of a program lacks its added workers.
  const isCurrent = [settings.nodes, allNodes(settings)].some((nodes) => matches(nodes, addresses));
  const deployed = isCurrent ? addresses : [];
  const known = await joined();
  const nodes = allNodes(settings)
    .map(({ name, role, site }, index) => ({
      name,
      role,
      site,
      address: known.get(name) ?? deployed[index] ?? "",
    }))
    .filter(isChecked);
  const findings = await check(
    nodes.filter(({ address }) => address !== ""),
    client,
  );
  return [...findings, ...nodes.flatMap(({ name, address }) => (address ? [] : notJoined(name)))];
}

export const noTalosApi = (name: string, reason: string): Finding =>
  notChecked(
    name,
    `the Talos API does not respond: ${reason}`,
    /certificate|PEM/.test(reason)
      ? "unset TALOSCONFIG; hybrid credentials"
      : "start the node, or run it from a machine that reaches its port 50000",
  );
