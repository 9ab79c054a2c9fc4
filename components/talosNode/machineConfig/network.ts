import type { Settings } from "../../../config/sections/settings";
import type { MtuChain } from "../../../config/model/network/mtuChain";
import type { TypedDocument } from "./document";

export interface HostnameConfig extends TypedDocument {
  readonly kind: "HostnameConfig";
  readonly auto: "off";
  readonly hostname: string;
}

/** `auto` must be off, because the generated configuration sets it to `stable`. */
export function hostnameConfig(hostname: string): HostnameConfig {
  return { apiVersion: "v1alpha1", kind: "HostnameConfig", auto: "off", hostname };
}

export interface KubeSpanConfig extends TypedDocument {
  readonly kind: "KubeSpanConfig";
  readonly enabled: true;
  readonly advertiseKubernetesNetworks: false;
  readonly allowDownPeerBypass: boolean;
  readonly mtu: number;
  readonly filters: { readonly endpoints: readonly string[] };
}

/** Addresses of the metadata service and of Talos' DNS resolver. */
const linkLocalCidr = "169.254.0.0/16";

/**
 * Pod networks are not advertised: Cilium tunnels pod traffic between node addresses. The endpoint
 * filter excludes addresses that exist on every node: a peer that tries them loses its connection.
 */
export function kubeSpanConfig(
  { cluster, network }: Pick<Settings, "cluster" | "network">,
  { kubeSpanMtuBytes }: MtuChain,
): KubeSpanConfig {
  const excluded = [network.podCidr, network.serviceCidr, linkLocalCidr];
  return {
    apiVersion: "v1alpha1",
    kind: "KubeSpanConfig",
    enabled: true,
    advertiseKubernetesNetworks: false,
    allowDownPeerBypass: cluster.allowDownPeerBypass,
    mtu: kubeSpanMtuBytes,
    filters: { endpoints: ["0.0.0.0/0", "::/0", ...excluded.map((cidr) => `!${cidr}`)] },
  };
}
