import { prefixLengthOf } from "../../../base/cidr";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface LinkConfig extends TypedDocument {
  readonly kind: "LinkConfig";
  readonly name: string;
  readonly up: true;
  readonly mtu: number;
  readonly addresses: readonly [{ readonly address: string }];
  readonly routes: readonly [{ readonly gateway: string }];
}

export interface LinkAliasConfig extends TypedDocument {
  readonly kind: "LinkAliasConfig";
  readonly name: string;
  readonly selector: { readonly match: string };
}

export interface ResolverConfig extends TypedDocument {
  readonly kind: "ResolverConfig";
  readonly nameservers: readonly { readonly address: string }[];
}

/** Name of a VM's only interface. Talos' `nocloud` image disables predictable interface names. */
export const homeInterface = "eth0";

/** The names of an existing machine's links depend on its hardware, so its link gets this alias. */
const machineLink = "lan0";

export const linkAliases = (node: NodeSettings): readonly LinkAliasConfig[] =>
  isOwnMachine(node)
    ? [
        {
          apiVersion: "v1alpha1",
          kind: "LinkAliasConfig",
          name: machineLink,
          selector: { match: `mac(link.permanent_addr) == "${node.machine.mac}"` },
        },
      ]
    : [];

/**
 * The network configuration of a home node. It repeats the data of the cloud-init drive or of DHCP, because a
 * `LinkConfig` disables DHCP, which would add a second address. The MTU must be set: the default is
 * 1500.
 *
 * A VPS gets its only address by DHCP, so it needs no document. Its interface name depends on the
 * image.
 */
export function interfaceDocuments(
  node: NodeSettings,
  sites: Settings["sites"],
): readonly [LinkConfig, ResolverConfig] | readonly [] {
  if (node.site === "vps") return [];
  const { home } = sites;
  return [
    {
      apiVersion: "v1alpha1",
      kind: "LinkConfig",
      name: node.machine === undefined ? homeInterface : machineLink,
      up: true,
      mtu: home.underlayMtuBytes,
      addresses: [{ address: `${node.address}/${prefixLengthOf(home.lanCidr)}` }],
      routes: [{ gateway: home.gateway }],
    },
    {
      apiVersion: "v1alpha1",
      kind: "ResolverConfig",
      nameservers: home.nameservers.map((address) => ({ address })),
    },
  ];
}
