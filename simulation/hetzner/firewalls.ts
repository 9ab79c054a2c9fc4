import { contains } from "../../base/cidr";
import type { Packet } from "../machine";
import type { HetznerCloud } from "./cloud";
import type { Firewall, FirewallRule, Labels } from "./objects";

export interface FirewallRequest {
  readonly name: string;
  readonly labels?: Labels;
  readonly rules?: readonly FirewallRule[];
}

export const createFirewall = (cloud: HetznerCloud, request: FirewallRequest): Firewall =>
  cloud.request("create_firewall", () =>
    cloud.add("firewall", { labels: {}, rules: [], ...request, serverIds: [] }),
  );

export const setFirewallRules = (
  cloud: HetznerCloud,
  id: number,
  rules: readonly FirewallRule[],
): Firewall => cloud.request("set_firewall_rules", () => cloud.change("firewall", id, { rules }));

/** Applies exactly these firewalls to a server. */
export function setFirewalls(cloud: HetznerCloud, serverId: number, ids: readonly number[]): void {
  cloud.request("apply_firewall_to_resources", () => {
    for (const id of ids) cloud.get("firewall", id);
    for (const { id, serverIds } of cloud.all("firewall")) {
      const others = serverIds.filter((other) => other !== serverId);
      const applied = ids.includes(id) ? [...others, serverId] : others;
      if (applied.length !== serverIds.length) cloud.change("firewall", id, { serverIds: applied });
    }
  });
}

export const firewallsOf = (cloud: HetznerCloud, serverId: number): readonly Firewall[] =>
  cloud.all("firewall").filter(({ serverIds }) => serverIds.includes(serverId));

function matches({ direction, protocol, port, sourceIps }: FirewallRule, packet: Packet): boolean {
  if (direction !== "in" || protocol !== packet.protocol || port === null) return false;
  const [first = "", last = first] = port.split("-");
  const isOnPort = packet.port >= Number(first) && packet.port <= Number(last);
  return isOnPort && sourceIps.some((cidr) => contains(cidr, packet.from));
}

/** A server without a firewall accepts all packets. */
export function firewallsAllow(cloud: HetznerCloud, serverId: number, packet: Packet): boolean {
  const firewalls = firewallsOf(cloud, serverId);
  const rules = firewalls.flatMap((firewall) => firewall.rules);
  return firewalls.length === 0 || rules.some((rule) => matches(rule, packet));
}
