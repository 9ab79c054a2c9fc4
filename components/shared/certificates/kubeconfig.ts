import { stringify } from "yaml";
import type { EncodedCredentials } from "./credentials";

export interface KubernetesEndpoint {
  readonly name: string;
  readonly address: string;
}

/** URL of the Kubernetes API on one control plane. */
export function apiUrl({ address }: Pick<KubernetesEndpoint, "address">): string {
  return `https://${address}:6443`;
}

/**
 * Creates a kubeconfig with one context for each endpoint; the first one is current. Each context
 * works without the other nodes.
 *
 * @param prefix of the names of its contexts
 */
export function kubeconfigOf(
  prefix: string,
  endpoints: readonly KubernetesEndpoint[],
  caCertificate: string,
  user: { readonly name: string; readonly user: object },
): string {
  const contextName = ({ name }: KubernetesEndpoint): string => `${prefix}-${name}`;
  return stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": endpoints[0] && contextName(endpoints[0]),
    clusters: endpoints.map((endpoint) => ({
      name: contextName(endpoint),
      cluster: {
        server: apiUrl(endpoint),
        "certificate-authority-data": caCertificate,
      },
    })),
    contexts: endpoints.map((endpoint) => ({
      name: contextName(endpoint),
      context: { cluster: contextName(endpoint), user: user.name },
    })),
    users: [user],
  });
}

/** @returns YAML with the administrator's key: a secret */
export const kubeconfig = (
  clusterName: string,
  endpoints: readonly KubernetesEndpoint[],
  { caCertificate, clientCertificate, clientKey }: EncodedCredentials,
): string =>
  kubeconfigOf(clusterName, endpoints, caCertificate, {
    name: `${clusterName}-admin`,
    user: { "client-certificate-data": clientCertificate, "client-key-data": clientKey },
  });
