import type { FeatureRequest } from "../../config/features/feature";
import type { Plan } from "../../config/features/plan";
import type { CoreSettings } from "../../config/schema";
import { clientsOf, requestedClient, requestsOf, storedSecretOf } from "./clients";
import { namespace } from "./requests";
import type { LoginSettings } from "./schema";
import { serviceProxy } from "./serviceProxy";
import { summaryOf } from "./summary";

export function planLogin(
  own: LoginSettings,
  core: CoreSettings,
  received: readonly FeatureRequest[],
): Plan {
  const clients = clientsOf(own, core, received);
  const proxies = requestsOf(own, core, received)
    .filter((request) => request.mode === "proxy")
    .map((request) => serviceProxy(request, requestedClient(request, own, core), core));
  return {
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
    objects: proxies.flatMap(({ objects }) => objects),
    routes: proxies.flatMap(({ routes }) => routes),
    pods: proxies.flatMap(({ pods }) => pods),
    storedSecrets: clients.filter(({ isPublic }) => !isPublic).map(storedSecretOf),
    summary: summaryOf(own, core, clients),
  };
}
