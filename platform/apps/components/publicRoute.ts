import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { cleanArguments } from "../../../config/sections/values/cleanForm";
import { dnsName } from "../../../config/sections/values/formats";
import { listenersFor } from "../../../config/model/network/gatewayListeners";
import type { Settings } from "../../../config/sections/settings";
import { type RoutePods, declarationsOf } from "../../../components/shared/routing/declarations";
import { type PathBackend, routeSpec } from "../../../components/shared/gateway/routeSpec";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";

export interface PublicRouteArgs {
  readonly settings: Pick<Settings, "dns" | "gateway">;
  readonly hostname: string | readonly string[];
  readonly namespace: string;
  /** Name of the Service, and of the route. */
  readonly service: string;
  /** HTTP port of the Service. Without it, the host names resolve but serve no pages. */
  readonly port: number | undefined;
  /** The pods of the Service. Without them, applications beside the Gateway cannot call the host names reliably. */
  readonly pods?: RoutePods | undefined;
  /** Paths that other ports of these pods serve. Each port has the same number in its Service. */
  readonly paths?: readonly PathBackend[];
  /** Paths that the host names do not serve. */
  readonly internalPaths?: readonly string[];
  /** A Service of another namespace in place of `service`, with `pods`. It needs a ReferenceGrant. */
  readonly backend?: { readonly name: string; readonly namespace: string };
}

/** Serves a Service over HTTPS. Listener, certificate and DNS records come with the host name. */
export function publicRoute(
  name: string,
  {
    settings,
    hostname,
    namespace,
    service,
    port,
    pods,
    paths = [],
    internalPaths,
    backend,
  }: PublicRouteArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.apiextensions.CustomResource {
  const hostnames = [hostname].flat().map((written) => cleanArguments(dnsName, written) as string);
  const listeners = listenersFor(settings, hostnames);
  const declarations = declarationsOf(settings);
  if (listeners.some((listener) => declarations.listeners?.includes(listener) === false)) {
    throw new pulumi.RunError(
      `${name}: the Gateway was created without a listener for ${hostnames.join(", ")}. Fix: create the route or the application outside of 'apply'`,
    );
  }
  declarations.hostnames.push(...hostnames);
  declarations.routes.push({ hostnames, namespace: backend?.namespace ?? namespace, pods });
  for (const [pathPort, labels] of new Map(paths.map((path) => [path.port, path.labels]))) {
    if (pods === undefined || pathPort === pods.port) continue;
    declarations.routes.push({
      hostnames,
      namespace,
      pods: { labels: labels ?? pods.labels, port: pathPort },
    });
  }
  const spec = routeSpec(
    { name: service, hostnames, paths, internalPaths, backend },
    listeners,
    port === undefined ? [] : [port],
    settings.gateway,
  );
  const kind = { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute" };
  return operatorObject(name, { ...kind, name: service, namespace, spec }, opts);
}
