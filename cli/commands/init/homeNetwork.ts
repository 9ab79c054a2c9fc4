import { z } from "zod";
import { homeLan } from "../../../config/checks/network/homeLan";
import { overlappingNetworks } from "../../../config/checks/network/networks";
import { contains, networkOf, overlap } from "../../../base/cidr";
import { ipv4, ipv4Cidr } from "../../../config/sections/values/formats";
import { formatValue } from "../../../config/problems/problem";
import { settingsSchema } from "../../../platform/settings/schema";
import { UnavailableError } from "../../base/unavailableError";
import { InvalidAnswer, listIn, parseAnswer, refuseProblems } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import type { ClusterResource, HostInterface, Proxmox } from "../../stack/vendors/proxmox";
import { isNone } from "./answers";
import { answers, consecutive, freeAddresses, ownAddresses } from "./freeAddresses";
import type { StackDocument } from "./stackDocument";

export interface HomeNetwork {
  readonly bridge: string;
  readonly vlanId: number | undefined;
  readonly lanCidr: string;
  readonly gateway: string;
  readonly nameservers: readonly string[];
}

const addressIn = (text: string): string => parseAnswer(ipv4, text, "an IPv4 address");

const isBridge = ({ type }: HostInterface): boolean => type === "bridge" || type === "OVSBridge";

/** Resolvers that only the host itself reaches: a local stub, or that of a VPN. */
const hostOnlyNetworks = ["127.0.0.0/8", "100.64.0.0/10"];

/** The bridges that all hosts have, with the settings of the first host. */
async function commonBridges(account: Proxmox, hosts: readonly string[]) {
  const all = await Promise.all(hosts.map((host) => account.interfaces(host)));
  const [interfaces = []] = all;
  const bridges = interfaces
    .filter(isBridge)
    .filter(({ iface }) => all.every((own) => own.some((bridge) => bridge.iface === iface)))
    .toSorted((left, right) => left.iface.localeCompare(right.iface));
  const [first] = bridges;
  if (first !== undefined) {
    return { interfaces, bridges, usual: bridges.find(({ gateway }) => gateway) ?? first };
  }
  throw new UnavailableError(
    `${hosts.join(", ")}: expected a network bridge of the same name, got none`,
    "create one in the web interface, under System, Network",
  );
}

export async function askHomeNetwork(
  interview: Interview,
  account: Proxmox,
  hosts: readonly string[],
): Promise<HomeNetwork> {
  const { interfaces, bridges, usual } = await interview.untilFixed(() =>
    commonBridges(account, hosts),
  );
  const choices = bridges.map(({ iface, cidr = "no address" }) => ({
    value: iface,
    label: `${iface} (${cidr})`,
  }));
  const bridge = await interview.choice("bridge", choices, { offered: usual.iface });
  const named = (name: string): HostInterface | undefined =>
    interfaces.find(({ iface }) => iface === name);
  const asksVlan = named(bridge)?.bridge_vlan_aware === true || interview.has("vlan");
  const vlanSchema = z.int().min(1).max(4_094);
  const vlanId = asksVlan
    ? await interview.text("vlan", { offered: "none" }, (answer) =>
        isNone(answer) ? undefined : parseAnswer(vlanSchema, answer, "1 to 4094, or none"),
      )
    : undefined;

  const own = named(vlanId === undefined ? bridge : `${bridge}.${vlanId}`);
  const lanCidr = await interview.text(
    "lan",
    { offered: own?.cidr && networkOf(own.cidr), kind: "certain" },
    (answer) => {
      const cidr = networkOf(parseAnswer(ipv4Cidr, answer, "a network such as 192.168.1.0/24"));
      const settings = { sites: { home: { lanCidr: cidr } } };
      refuseProblems([...homeLan(settings), ...overlappingNetworks(settings)]);
      if (clusterNetworksBeside(cidr) !== undefined) return cidr;
      throw new InvalidAnswer(
        `expected a network that leaves room for those of the cluster, got ${cidr}`,
      );
    },
  );
  const known =
    own?.gateway !== undefined && contains(lanCidr, own.gateway) ? own.gateway : undefined;
  const guess = consecutive(lanCidr, 2)[1];
  const gateway = await interview.text(
    "gateway",
    { offered: known ?? guess, kind: known === undefined ? "guessed" : "certain" },
    (answer) => {
      const address = addressIn(answer);
      refuseProblems(homeLan({ sites: { home: { lanCidr, gateway: address } } }));
      return address;
    },
  );

  const resolvers = (await interview.untilFixed(() => account.resolvers(hosts[0] ?? "")))
    .filter((resolver) => ipv4.safeParse(resolver).success)
    .filter(
      (resolver) =>
        contains(lanCidr, resolver) || !hostOnlyNetworks.some((cidr) => contains(cidr, resolver)),
    );
  const nameservers = await interview.text(
    "nameservers",
    // In another network than the host's, its resolvers may be unreachable.
    known !== undefined && resolvers.length > 0
      ? { offered: resolvers.join(", "), kind: "certain" }
      : { offered: gateway },
    (answer) => [
      ...new Set((listIn(answer).length === 0 ? [answer] : listIn(answer)).map(addressIn)),
    ],
  );
  return { bridge, vlanId, lanCidr, gateway, nameservers };
}

/** The networks for pods and services: none if the defaults fit, undefined if no others do. */
function clusterNetworksBeside(lanCidr: string): Readonly<Record<string, string>> | undefined {
  const { podCidr, serviceCidr } = settingsSchema.shape.network.parse({});
  const isFree = (cidr: string): boolean => !overlap(cidr, lanCidr);
  if ([podCidr, serviceCidr].every(isFree)) return {};
  const others = { podCidr: "172.28.0.0/16", serviceCidr: "172.29.0.0/16" };
  return Object.values(others).every(isFree) ? others : undefined;
}

/** Sets the home site, and moves the networks of the cluster if they overlap its LAN. */
export function setHomeSite(document: StackDocument, home: { readonly lanCidr: string }): void {
  document.set(["sites", "home"], home);
  for (const [key, cidr] of Object.entries(clusterNetworksBeside(home.lanCidr) ?? {}))
    document.set(["network", key], cidr);
}

const requestsAtOnce = 8;

/** The addresses that Proxmox has given to its hosts and guests. Those on a host that is offline are unknown. */
async function knownAddresses(
  account: Proxmox,
  resources: readonly ClusterResource[],
): Promise<readonly string[]> {
  const hosts = resources.filter(({ type, status }) => type === "node" && status === "online");
  const guests = resources.filter(
    ({ vmid, node }) => vmid !== undefined && hosts.some((host) => host.node === node),
  );
  const interfaces = await Promise.all(hosts.map(({ node }) => account.interfaces(node)));
  const addresses = interfaces.flat().flatMap(({ address }) => address ?? []);
  for (let start = 0; start < guests.length; start += requestsAtOnce) {
    const some = guests.slice(start, start + requestsAtOnce);
    // A guest may be deleted or migrated meanwhile.
    const found = await Promise.allSettled(some.map((guest) => account.guestAddresses(guest)));
    addresses.push(
      ...found.flatMap((result) => (result.status === "fulfilled" ? result.value : [])),
    );
  }
  return addresses;
}

export async function askAddresses(
  interview: Interview,
  account: Proxmox,
  resources: readonly ClusterResource[],
  network: HomeNetwork,
  count: number,
): Promise<readonly string[]> {
  const { lanCidr, gateway, nameservers } = network;
  const own = ownAddresses(lanCidr);
  const used = new Set([
    gateway,
    ...nameservers,
    ...own,
    new URL((await account.login()).endpoint).hostname,
    ...(await interview.untilFixed(() => knownAddresses(account, resources))),
  ]);
  // From outside the network, a firewall may answer for every address.
  const isInUse = own.length > 0 ? answers : () => Promise.resolve(false);
  const offered = interview.has("addresses")
    ? undefined
    : (await freeAddresses(network, count, used, isInUse))?.join(", ");
  return interview.text("addresses", { offered, kind: "guessed" }, (answer) => {
    const given = listIn(answer).map(addressIn);
    const addresses = given.length === 1 ? consecutive(given[0] ?? "", count) : given;
    if (addresses.length !== count || new Set(addresses).size !== count) {
      const expected =
        count === 1 ? "one address" : `${count} different addresses, or the first of them`;
      throw new InvalidAnswer(`expected ${expected}, got ${formatValue(answer)}`);
    }
    for (const address of addresses) {
      refuseProblems(homeLan({ sites: { home: { lanCidr } }, gateway: { address } }));
      if (!used.has(address)) continue;
      throw new InvalidAnswer(
        `expected a free address, got ${address}, which the router, a resolver, a host, a guest or this machine uses`,
      );
    }
    return addresses;
  });
}
