import { podsOf, tcp } from "../../../config/names/networkRules";
import type { Route } from "../../../components/shared/routing/declarations";

/* Rules of network policies for the clients of routes. */

/** Selects all pods of a namespace. */
export const namespaced = (namespace: string) => podsOf(namespace, {});

/**
 * For a client on the Gateway's own node, Envoy applies the client's egress policy to the backend pod
 * (cilium#47768). The ingress policy of an application still denies direct connections. Not `toServices`:
 * some versions of Cilium open the port of every destination while the Service does not exist.
 */
export const backendRules = (routes: readonly Route[]) =>
  [...new Set(routes)].flatMap(({ namespace, pods }) =>
    pods === undefined
      ? []
      : [{ toEndpoints: [podsOf(namespace, pods.labels)], toPorts: [tcp(pods.port)] }],
  );

/** The same for tenants, whose pods and ports the program does not know. */
export function tenantRules(routes: readonly Route[]) {
  const namespaces = new Set(routes.flatMap((route) => (route.isTenant ? [route.namespace] : [])));
  return namespaces.size > 0 ? [{ toEndpoints: [...namespaces].map(namespaced) }] : [];
}
