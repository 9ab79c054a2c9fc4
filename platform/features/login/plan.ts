import type { EnabledSection } from "../../plans/feature";
import type { Plan } from "../../../config/model/plans/plan";
import type { Received } from "../../plans/requests";
import type { CoreSettings } from "../../../config/sections/settings";
import { monitored } from "../monitoring/requests";
import { takenNames } from "./accounts";
import { planAuthentik } from "./authentik/plan";
import { clientsOf, requestedClient, requestsOf, storedSecretOf } from "./clients";
import { coreLoginsOf } from "./coreClients";
import { groupWarnings } from "./groups";
import { kubectlBindings, kubectlClient, kubectlPatches } from "./kubernetes";
import { loginFor, namespace } from "./requests";
import type { LoginSettings } from "./schema";
import { serviceProxy } from "./serviceProxy";
import { summaryOf } from "./summary";

export function planLogin(
  own: LoginSettings,
  core: CoreSettings,
  received: Received<"login">,
  enabled?: readonly EnabledSection[],
): Plan {
  const clients = clientsOf(own, core, received);
  const requests = requestsOf(own, core, received);
  const proxies = requests
    .filter((request) => request.mode === "proxy")
    .map((request) => serviceProxy(request, requestedClient(request, own, core), core));
  const authentik: Plan =
    own.hostname === undefined ? {} : planAuthentik(own.hostname, own, core, clients);
  const parts: readonly Plan[] = [authentik, ...proxies];
  return {
    ...authentik,
    namespaces: [namespace],
    namespaceLabels: { [namespace]: { "pod-security.kubernetes.io/enforce": "restricted" } },
    objects: [...parts.flatMap(({ objects = [] }) => objects), ...kubectlBindings(own)],
    talosPatches: { controlplane: kubectlPatches(own, core) },
    apiServerHosts: own.kubectl.enabled ? loginFor(own, kubectlClient, core).hosts : [],
    coreLogins: coreLoginsOf(clients),
    routes: parts.flatMap(({ routes = [] }) => routes),
    asks: {
      ...authentik.asks,
      ...monitored({ hostnames: own.hostname === undefined ? [] : [own.hostname] }, enabled),
    },
    storedSecrets: clients
      .filter(({ login, isPublic }) => !login.isOwn && !isPublic)
      .map(storedSecretOf),
    warnings: [...groupWarnings(own, core, clients), ...takenNames(own, core, requests)],
    summary: summaryOf(own, core, clients),
  };
}
