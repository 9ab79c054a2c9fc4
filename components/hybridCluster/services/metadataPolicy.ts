export interface ClusterwideDenySpec {
  readonly description: string;
  readonly endpointSelector: Record<string, never>;
  readonly enableDefaultDeny: { readonly egress: false };
  readonly egressDeny: readonly [{ readonly toCIDR: readonly [string] }];
}

/**
 * Blocks Hetzner's metadata service for pods, because it returns the server's user data without
 * authentication. Policies do not apply to pods on the host network, such as the node plugin of
 * hcloud-csi, which needs the service.
 */
export const metadataDeny: ClusterwideDenySpec = {
  description: "No pod reads the cloud's metadata service.",
  endpointSelector: {},
  // By default, a policy with egress rules denies all other egress traffic.
  enableDefaultDeny: { egress: false },
  egressDeny: [{ toCIDR: ["169.254.169.254/32"] }],
};
