import { homeNamespace } from "../../../config/model/network/appAccess";

export const proxyName = "home-proxy";
/** Port of the container. Clients use 443. */
export const proxyPort = 8443;
/** Port of the container for clients of the tunnel. The address of no node leads to it. */
export const proxyTunnelPort = 8444;
export const resolverName = "home-resolver";
/** Port of the container. Clients use 53. */
export const resolverPort = 5353;

/** Label of the namespace of an application with `access: home`. */
export const homeAccessLabel = { key: "hybrid.cluster/access", value: "home" } as const;

/** Selects the pods of the proxy or of the resolver in a network policy. */
export const homePods = (name: typeof proxyName | typeof resolverName) => ({
  matchLabels: { "k8s:io.kubernetes.pod.namespace": homeNamespace, "app.kubernetes.io/name": name },
});
