import type { Settings, Role, Site } from "../../../config/sections/settings";
import { topologyOf } from "../../../config/model/nodes/topology";
import { administratorCredentials, type ClientAuthorities } from "./credentials";
import { kubeconfig } from "./kubeconfig";
import { talosconfig } from "./talosconfig";

export interface NodeAddress {
  readonly name: string;
  readonly site: Site;
  readonly role: Role;
  readonly address: string;
}

type ClusterSettings = Pick<Settings["cluster"], "name" | "apiThrough" | "core">;

/** The control planes of the core site. `apiThrough` is first. */
export function apiEndpointNodes(
  cluster: ClusterSettings,
  nodes: readonly NodeAddress[],
): readonly NodeAddress[] {
  const { apiThrough } = cluster;
  return topologyOf({ cluster, nodes }).api.toSorted(
    (left, right) => Number(right.name === apiThrough) - Number(left.name === apiThrough),
  );
}

/** Configuration files of `kubectl` and `talosctl`. */
export interface AdministratorFiles {
  /** One context for each control plane of the core site: a secret. */
  readonly kubeconfig: string;
  /** Endpoints are the addresses of all control planes: a secret. */
  readonly talosconfig: string;
}

/**
 * Creates both files with the administrator's client certificates.
 *
 * @param now selects the validity period of the certificates
 */
export async function administratorFiles(
  cluster: ClusterSettings,
  nodes: readonly NodeAddress[],
  authorities: ClientAuthorities,
  now: Date,
): Promise<AdministratorFiles> {
  const [kubernetes, talos] = await Promise.all([
    administratorCredentials("kubernetes", authorities, now),
    administratorCredentials("talos", authorities, now),
  ]);
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  const addresses = {
    clusterName: cluster.name,
    // No virtual or forwarded addresses: they can fail together with a node.
    endpoints: controlPlanes.map(({ address }) => address),
    nodes: nodes.map(({ address }) => address),
  };
  return {
    kubeconfig: kubeconfig(cluster.name, apiEndpointNodes(cluster, nodes), kubernetes),
    talosconfig: talosconfig(addresses, talos),
  };
}
