import { z } from "zod";
import { isNetwork, networkOf, overlap } from "../../../base/cidr";
import { placeholder, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import {
  kubeSpanNetwork,
  loopbackNetworks,
  type SpecialNetwork,
  unusableNetworks,
} from "../../../base/specialNetworks";
import type { Check, PartialSettings } from "../common/check";

interface NetworkAt {
  readonly path: string;
  readonly cidr: string;
}

/** The networks that cluster traffic uses. The home LAN is first because it is the hardest to change. */
function networksOf({ network, sites }: PartialSettings): NetworkAt[] {
  const networks = [
    { path: "sites.home.lanCidr", cidr: sites?.home?.lanCidr },
    { path: "network.podCidr", cidr: network?.podCidr },
    { path: "network.serviceCidr", cidr: network?.serviceCidr },
    ...Object.entries(network?.reservedCidrs ?? {}).map(([name, cidr]) => ({
      path: z.core.toDotPath(["network", "reservedCidrs", name]),
      cidr,
    })),
  ];
  return networks.flatMap(({ path, cidr }) => (cidr === undefined ? [] : [{ path, cidr }]));
}

/** Rejects networks with host bits, because programs interpret them differently. */
export const hostBits: Check = (settings) => {
  const clientNetworks = (["adminCidrs", "kubernetesCidrs"] as const).flatMap((key) =>
    (settings.network?.[key] ?? []).flatMap((cidr, index) =>
      cidr === undefined ? [] : [{ path: `network.${key}[${index}]`, cidr }],
    ),
  );
  return [...networksOf(settings), ...clientNetworks]
    .filter(({ cidr }) => !isNetwork(cidr))
    .map(({ path, cidr }) => ({
      path,
      message: `expected a network without host bits, got ${formatValue(cidr)}`,
      ...settingFix(path, networkOf(cidr)),
    }));
};

/** The lab's home LAN is on loopback. */
function reservedFor({ path }: NetworkAt): readonly SpecialNetwork[] {
  const reserved = [...unusableNetworks, kubeSpanNetwork];
  return path === "sites.home.lanCidr" ? reserved : [...reserved, ...loopbackNetworks];
}

/**
 * Rejects overlapping networks. Cilium's default pool 10.0.0.0/8 is not used: pods get addresses from the
 * network that Kubernetes assigns to their node.
 */
export const overlappingNetworks: Check = (settings) => {
  const problems: Problem[] = [];
  const previous: NetworkAt[] = [];
  for (const network of networksOf(settings)) {
    const { path, cidr } = network;
    const conflicts = [
      ...previous.map((other) => ({
        cidr: other.cidr,
        name: `hybrid:${other.path} ${formatValue(other.cidr)}`,
      })),
      ...reservedFor(network).map((other) => ({
        cidr: other.cidr,
        name: `${other.cidr} (${other.purpose})`,
      })),
    ].filter((other) => overlap(other.cidr, cidr));
    for (const { name } of conflicts) {
      const message = `expected a network that overlaps no other, got ${formatValue(cidr)}, which overlaps ${name}`;
      problems.push({ path, message, ...settingFix(path, placeholder("unused network")) });
    }
    previous.push(network);
  }
  return problems;
};
