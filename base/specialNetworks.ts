/** A network with a reserved purpose. */
export interface SpecialNetwork {
  readonly cidr: string;
  readonly purpose: string;
}

/** Networks that are not routed on the internet. */
export const privateNetworks: readonly SpecialNetwork[] = [
  { cidr: "10.0.0.0/8", purpose: "private" },
  { cidr: "172.16.0.0/12", purpose: "private" },
  { cidr: "192.168.0.0/16", purpose: "private" },
  { cidr: "100.64.0.0/10", purpose: "carrier-grade NAT" },
  { cidr: "fc00::/7", purpose: "unique local" },
];

export const loopbackNetworks: readonly SpecialNetwork[] = [
  { cidr: "127.0.0.0/8", purpose: "loopback" },
  { cidr: "::1/128", purpose: "loopback" },
];

/** Networks without usable host addresses. */
export const unusableNetworks: readonly SpecialNetwork[] = [
  { cidr: "0.0.0.0/8", purpose: "this network" },
  { cidr: "169.254.0.0/16", purpose: "link-local: metadata service and Talos host DNS" },
  { cidr: "224.0.0.0/4", purpose: "multicast" },
  { cidr: "240.0.0.0/4", purpose: "reserved" },
  { cidr: "fe80::/10", purpose: "link-local" },
  { cidr: "ff00::/8", purpose: "multicast" },
];

/** IPv4 ranges without a route from the internet. */
export const privateRanges = [
  "0.0.0.0/8",
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "224.0.0.0/3",
] as const;

/** Prefix length of the largest network that can open the admin ports. */
export const minimumAdminPrefixLength = { ipv4: 8, ipv6: 20 } as const;

/** KubeSpan selects its network from this one when the cluster is created. */
export const kubeSpanNetwork: SpecialNetwork = { cidr: "fd00::/8", purpose: "KubeSpan" };

/** Networks for examples (RFC 5737, 3849 and 9637). No host on the internet has one of their addresses. */
export const documentationNetworks: readonly string[] = [
  "192.0.2.0/24",
  "198.51.100.0/24",
  "203.0.113.0/24",
  "2001:db8::/32",
  "3fff::/20",
];

/** Top-level domains that are reserved, or common in home networks and not delegated. */
export const privateDomains: readonly string[] = [
  "alt",
  "arpa",
  "example",
  "internal",
  "invalid",
  "local",
  "localhost",
  "onion",
  "test",
  "corp",
  "home",
  "intranet",
  "lan",
  "localdomain",
  "private",
  "fritz.box",
];

/** Defaults of `hybrid:network`. */
export const defaultClusterNetworks = { podCidr: "10.244.0.0/16", serviceCidr: "10.96.0.0/12" };
