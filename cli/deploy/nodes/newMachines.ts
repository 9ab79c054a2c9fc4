import { networkOf, overlap } from "../../../base/cidr";
import { nodeKeyName } from "../../../config/problems/workerPaths";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { locationOf } from "../../../config/model/nodes/labels";
import { hostOf, isVm } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { serverTypes } from "../../../config/sections/values/serverTypes";
import type { StackContext } from "../../stack/context";
import type { Plan } from "../guard/plan";

/* Why a vendor cannot provide a server or VM. No preview shows it. */

export async function soldOut(
  { hetzner, settings }: Pick<StackContext, "hetzner" | "settings">,
  created: readonly string[],
): Promise<readonly string[]> {
  const { sites } = settings;
  const nodes = allNodes(settings);
  if (!nodes.some(({ name, site }) => site === "vps" && created.includes(name))) return [];
  const offers = await hetzner.offers(new Date());
  return nodes.flatMap((node, index) => {
    if (node.site !== "vps" || !created.includes(node.name)) return [];
    const place = locationOf(node, sites);
    const types = offers
      .filter(({ type, location }) => location === place && type in serverTypes)
      .map(({ type }) => type);
    if (types.includes(node.serverType)) return [];
    const alternative = types.length > 0 ? `, or set one of ${types.join(", ")}` : "";
    return `${nodeKeyName(settings, index, ".serverType")}: is sold out in ${place}, got "${node.serverType}". Fix: wait${alternative}`;
  });
}

/** A new VM with an address of another network would start, and never respond. */
export async function foreignLan(
  { proxmox, settings }: Pick<StackContext, "proxmox" | "settings">,
  created: readonly string[],
): Promise<readonly string[]> {
  const { sites } = settings;
  const nodes = allNodes(settings);
  const hosts = nodes.flatMap((node) =>
    isVm(node) && created.includes(node.name) ? hostOf(node, sites) : [],
  );
  const problems = [...new Set(hosts)].map(async (host) => {
    const {
      lanCidr,
      proxmox: { bridge, vlanId },
    } = sites.home;
    const all = await proxmox.interfaces(host).catch(() => []);
    const name = vlanId === undefined ? bridge : `${bridge}.${vlanId}`;
    const own = all.find(({ iface }) => iface === name)?.cidr;
    if (!own || all.some(({ cidr }) => cidr && overlap(cidr, lanCidr))) return [];
    return `hybrid:sites.home.lanCidr: ${name} of ${host} is in ${networkOf(own)}, got "${lanCidr}". Fix: set that network, with its gateway, nameservers and addresses of nodes. If the bridge has both networks, give the host an address in yours`;
  });
  return (await Promise.all(problems)).flat();
}

/** The provider powers a server off, or deletes it, before it asks for the new type. @throws Error if that is sold out */
export async function refuseSoldOutChanges(
  context: Pick<StackContext, "hetzner" | "settings">,
  { resources }: Plan,
): Promise<void> {
  const stopped = resources.filter(
    ({ type, action, before, after }) =>
      type === resourceType.server &&
      (action === "replace" ||
        (action === "update" &&
          (before?.outputs?.["serverType"] ?? before?.inputs["serverType"]) !==
            after?.inputs["serverType"])),
  );
  const problems = await soldOut(
    context,
    stopped.map(({ name }) => name),
  );
  if (problems.length > 0) throw new Error([...problems, "No server was stopped."].join("\n"));
}
