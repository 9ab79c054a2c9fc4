import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  externalProxy,
  frontLabelsOf,
  isExternal,
  podLabelsOf,
  serviceOf,
} from "../model/external";
import { pathRoutesOf } from "../model/ports";
import { type AppPort, eachPort, portsOf, portText } from "../../../config/model/network/ports";
import { type App, frontPort } from "../model/apps";
import { internalPathsOf } from "../model/internalPaths";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { onHomeAddresses } from "../../homeAccess/components/proxy";
import { type PublicRouteArgs, publicRoute } from "./publicRoute";
import { allDeclared } from "../../../components/shared/routing/declarations";
import { homeOf } from "./home";
import { routesService } from "./appNames";

const servicePort = ({ port: targetPort, protocol }: AppPort, port: number) => ({
  name: `${protocol}-${port}`,
  port,
  targetPort,
  protocol: protocol.toUpperCase(),
});

/** Creates the Service of an application, one for its published ports, and the route of its host names. */
export function appServices(
  name: string,
  app: App,
  settings: PublicRouteArgs["settings"],
  opts: pulumi.CustomResourceOptions,
): void {
  const createService = (
    noun: string,
    objectName: string,
    spec: k8s.types.input.core.v1.ServiceSpec,
  ) =>
    new k8s.core.v1.Service(
      `${name}-${noun}`,
      {
        // Pulumi waits for ready pods at the Deployment.
        metadata: {
          name: objectName,
          namespace: app.name,
          annotations: { "pulumi.com/skipAwait": "true" },
        },
        spec: { selector: podLabelsOf(app), ...spec },
      },
      opts,
    );
  const withProtocol = <Port extends { readonly targetPort: number }>(port: Port): Port =>
    port.targetPort === app.grpcPort ? { ...port, appProtocol: "kubernetes.io/h2c" } : port;
  const port = frontPort(app);
  const http =
    port === undefined ? [] : [{ name: "http", port: 80, targetPort: port, protocol: "TCP" }];
  const singlePorts = portsOf(app).flatMap(eachPort);
  // A published HTTP port 80 would be there twice.
  const others = singlePorts.filter((port) => app.port !== 80 || portText(port) !== "80/tcp");
  const ports = [...http.map(withProtocol), ...others.map((port) => servicePort(port, port.port))];
  if (ports.length === 0) return;
  const hasProxyPod = isExternal(app) && app.extension?.proxy !== undefined;
  const service = createService("service", serviceOf(app), {
    selector: frontLabelsOf(app),
    ports: hasProxyPod ? http : ports,
  });
  if (hasProxyPod) {
    createService("upstream", externalProxy.upstream, {
      ports: [
        { name: "http", port: 80, targetPort: app.port ?? 80, protocol: "TCP" },
        ...ports.slice(http.length),
      ],
    });
  }
  const paths = pathRoutesOf(app).map((route) => ({
    ...route,
    service: routesService(app.name),
    labels: podLabelsOf(app),
  }));
  if (paths.length > 0) {
    const routed = [...new Set(paths.map((route) => route.port))];
    createService("routes", routesService(app.name), {
      ports: routed.map((target) =>
        withProtocol(servicePort({ port: target, protocol: "tcp" }, target)),
      ),
    });
  }

  const published = singlePorts.flatMap((port) =>
    port.publicPort === undefined ? [] : [servicePort(port, port.publicPort)],
  );
  if (isHomeOnly(app)) {
    // The home proxy serves its host names.
    if (published.length === 0) return;
    createService("home", `${app.name}-home`, {
      ports: published,
      ...onHomeAddresses(homeOf(app)),
    });
    return;
  }
  if (published.length > 0) {
    // Cilium forwards these from each address of the entry to the pods, at any site. A host port would need a privileged
    // namespace and a pod on each node. A Gateway on the host network takes no TCPRoute or UDPRoute.
    const externalIPs = allDeclared(settings).then(({ addresses }) => [...addresses]);
    createService("public", `${app.name}-public`, { ports: published, externalIPs });
  }
  if (app.hostnames.length > 0) {
    const backend = { namespace: app.name, service: serviceOf(app), port: http[0]?.port };
    const pods = port === undefined ? undefined : { labels: frontLabelsOf(app), port };
    publicRoute(
      `${name}-route`,
      {
        settings,
        hostname: app.hostnames,
        ...backend,
        pods,
        paths,
        internalPaths: internalPathsOf(app),
      },
      { ...opts, dependsOn: [service] },
    );
  }
}
