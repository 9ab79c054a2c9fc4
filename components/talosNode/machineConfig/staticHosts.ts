import {
  apiServerHostnames,
  nodeHostnames,
  ownNameAddresses,
} from "../../../config/model/cluster/ownNames";
import type { NodeSettings, Settings } from "../../../config/sections/settings";

/** The entries of `/etc/hosts` for the cluster's own host names. Talos applies them without a reboot. */
export function staticHosts(settings: Settings, node: NodeSettings): readonly object[] {
  if (node.site !== "home" || ownNameAddresses(settings).length === 0) return [];
  const { gateway } = settings;
  // Without an address of its own, the Gateway listens on every node.
  const address = gateway.proxy?.address ?? gateway.address ?? node.address;
  const ofApiServer = node.role === "controlplane" ? apiServerHostnames(settings) : [];
  const hostnames = [...new Set([...nodeHostnames(settings), ...ofApiServer])];
  if (hostnames.length === 0) return [];
  // The kubelet copies the file when a container starts. A changed variable restarts the API server.
  const env = { HYBRID_STATIC_HOSTS: [address, ...ofApiServer].join(" ") };
  return [
    { apiVersion: "v1alpha1", kind: "StaticHostConfig", name: address, hostnames },
    ...(ofApiServer.length > 0 ? [{ cluster: { apiServer: { env } } }] : []),
  ];
}
