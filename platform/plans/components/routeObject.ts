import type { PlannedRoute } from "../../../config/model/plans/plan";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { visitorFilters } from "../../../config/names/visitorHeaders";
import { listenersFor } from "../../../config/model/network/gatewayListeners";
import type { Settings } from "../../../config/sections/settings";
import { routeSpec } from "../../../components/shared/gateway/routeSpec";

const sandbox = {
  type: "ResponseHeaderModifier",
  responseHeaderModifier: { set: [{ name: "Content-Security-Policy", value: "sandbox" }] },
};

/** The HTTPRoute of a feature's route. */
export function routeObject(
  { hostname, namespace, service: name, port, removedHeaders, isSandboxed }: PlannedRoute,
  settings: Pick<Settings, "dns" | "gateway">,
): PlannedObject {
  const hostnames = [hostname];
  const listeners = listenersFor(settings, hostnames);
  const spec = routeSpec({ name, hostnames }, listeners, [port], settings.gateway);
  const filters = [
    ...visitorFilters(settings.gateway.proxy, removedHeaders),
    ...(isSandboxed ? [sandbox] : []),
  ];
  return {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "HTTPRoute",
    metadata: { name, namespace },
    spec: { ...spec, rules: spec.rules.map((rule) => ({ ...rule, filters })) },
  };
}
