import { placeholder, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, homeNodesOf, type PartialSettings, vpsNodesOf } from "../common/check";

interface AddressAt {
  readonly path: string;
  readonly address: string | undefined;
}

/** Addresses of hosts that a node needs to boot. No node can have one of them. */
function requiredHosts({ sites }: PartialSettings): AddressAt[] {
  const { gateway, nameservers = [], proxmox } = sites?.home ?? {};
  return [
    { path: "sites.home.gateway", address: gateway },
    ...nameservers.map((address, index) => ({ path: `sites.home.nameservers[${index}]`, address })),
    {
      path: "sites.home.proxmox.endpoint",
      address: proxmox?.endpoint && new URL(proxmox.endpoint).hostname,
    },
  ];
}

function nodeAddresses(settings: PartialSettings): AddressAt[] {
  return [
    ...vpsNodesOf(settings).map(({ path, node }) => ({
      path: `${path}.primaryIpv4.address`,
      address: node.primaryIpv4?.address,
    })),
    ...homeNodesOf(settings).map(({ path, node }) => ({
      path: `${path}.address`,
      address: node.address,
    })),
    { path: "gateway.address", address: settings.gateway?.address },
  ];
}

/** Rejects an address of a node or of the Gateway that another node or a required host has. */
export const addresses: Check = (settings) => {
  const owners = new Map<string, string>();
  for (const { path, address } of requiredHosts(settings)) {
    if (address !== undefined && !owners.has(address)) owners.set(address, path);
  }
  const problems: Problem[] = [];
  for (const { path, address } of nodeAddresses(settings)) {
    if (address === undefined) continue;
    const owner = owners.get(address);
    if (owner === undefined) {
      owners.set(address, path);
      continue;
    }
    const message = `expected an unused address, got ${formatValue(address)}, which hybrid:${owner} uses`;
    problems.push({ path, message, ...settingFix(path, placeholder("unused address")) });
  }
  return problems;
};
