import { contains } from "../../base/cidr";
import type { Machine } from "../machine";
import type { Network } from "./network";

/** Talos' fixed WireGuard port. */
const kubeSpanPort = 51820;

export interface KubeSpanSettings {
  readonly isEnabled: boolean;
  /** Whether traffic to a peer without a tunnel is sent unencrypted instead of dropped. */
  readonly allowsDownPeerBypass: boolean;
  /** Networks whose addresses are advertised to peers; `!` excludes a network. Default: all. */
  readonly endpointFilters: readonly string[];
}

export interface MeshMember {
  readonly machine: Machine;
  readonly clusterId: string;
  readonly kubeSpan: KubeSpanSettings;
}

/** Whether the machine advertises an address to its peers. */
function isAdvertised({ machine, kubeSpan: { endpointFilters } }: MeshMember): boolean {
  const [excluded, included] = [true, false].map((isExcluded) =>
    endpointFilters
      .filter((filter) => filter.startsWith("!") === isExcluded)
      .map((filter) => filter.replace(/^!/, "")),
  );
  return machine.addresses.some(
    (address) =>
      !excluded?.some((cidr) => contains(cidr, address)) &&
      (included?.length === 0 || included?.some((cidr) => contains(cidr, address)) === true),
  );
}

/** Whether two members have a tunnel. One of them must be able to reach the other. */
function haveTunnel(network: Network, a: MeshMember, b: MeshMember): boolean {
  if (!a.kubeSpan.isEnabled || !b.kubeSpan.isEnabled || a.clusterId !== b.clusterId) return false;
  const packet = { protocol: "udp", port: kubeSpanPort } as const;
  const canConnect = (from: MeshMember, to: MeshMember): boolean =>
    isAdvertised(to) && network.unreachableReason(from.machine, to.machine, packet) === undefined;
  return canConnect(a, b) || canConnect(b, a);
}

/** Whether one member can connect to a TCP port of another. */
export function reaches(network: Network, from: MeshMember, to: MeshMember, port: number): boolean {
  if (from.machine.id === to.machine.id) return network.isUp(from.machine);
  if (haveTunnel(network, from, to)) return true;
  const { isEnabled, allowsDownPeerBypass } = from.kubeSpan;
  // By default, KubeSpan drops traffic to a peer without a tunnel.
  if (isEnabled && to.kubeSpan.isEnabled && !allowsDownPeerBypass) return false;
  return (
    network.unreachableReason(from.machine, to.machine, { protocol: "tcp", port }) === undefined
  );
}
