// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { frontLabelsOf, isExternal, podLabelsOf, serviceOf } from "../../apps/model/external";
import { appsIn } from "../../apps/model/resolved";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { internalPathsOf } from "../../apps/model/internalPaths";
import { pathRoutesOf } from "../../apps/model/ports";
import { frontPort } from "../../apps/model/apps";
import { homeNamespace, isHomeOnly } from "../../../config/model/network/appAccess";
import { homeAccessOf } from "../model";
import { placementOf } from "../../../config/model/nodes/placement";
import type { Settings } from "../../../config/sections/settings";
import { allDeclared, declarationsOf } from "../../../components/shared/routing/declarations";
import { withAppsInCode } from "../../apps/components/appsInCode";
import { PlannedResource } from "../../../components/shared/kubernetes/plannedResource";
import { proxyObjects } from "./proxy";
import { resolverObjects } from "./resolver";

const namespace: PlannedObject = {
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: homeNamespace, labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
};

type HomeObjects = Readonly<Record<"resolver" | "proxy", readonly PlannedObject[]>>;

/** The objects that the applications with `access: home` share. None without such an application. */
export function homeObjects(settings: Settings): HomeObjects {
  const apps = appsIn(settings).filter(isHomeOnly);
  const home = apps.length === 0 ? undefined : homeAccessOf(settings);
  if (home === undefined) return { resolver: [], proxy: [] };
  const routes = apps
    .flatMap((app) => {
      const { name, hostnames } = app;
      const port = frontPort(app);
      const external = {
        service: serviceOf(app),
        front: frontLabelsOf(app),
        pods: podLabelsOf(app),
      };
      return port === undefined || hostnames.length === 0
        ? []
        : [
            {
              name,
              hostnames,
              port,
              paths: pathRoutesOf(app),
              internalPaths: internalPathsOf(app),
              ...(isExternal(app) && { external }),
            },
          ];
    })
    // The order in the stack file restarts no pod.
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  const { resolver } = home;
  return {
    resolver: resolver === undefined ? [] : resolverObjects(resolver, placementOf(settings)),
    proxy: routes.length === 0 ? [] : proxyObjects(settings, routes, home),
  };
}

/** The home resolver and the home proxy. */
class HomeAccess extends pulumi.ComponentResource {
  /** Dependencies of the pods that use the resolver. */
  public readonly resolver: pulumi.Resource[];

  public constructor(name: string, objects: HomeObjects, opts: pulumi.ComponentResourceOptions) {
    super("hybrid:cluster:HomeAccess", name, {}, opts);
    const inOrder = (list: readonly PlannedObject[], first: pulumi.Resource[]): pulumi.Resource[] =>
      list.reduce(
        (dependsOn, object) => [new PlannedResource(name, object, { parent: this, dependsOn })],
        first,
      );
    this.resolver = inOrder([namespace, ...objects.resolver], []);
    inOrder(objects.proxy, this.resolver);
    this.registerOutputs({});
  }
}

/**
 * Creates what applications with `access: home` share, once the program has created all of them. Call it before
 * the first application.
 *
 * @param opts those of the applications
 */
export function homeAccess(
  name: string,
  settings: Settings,
  opts: pulumi.ComponentResourceOptions,
): void {
  declarationsOf(settings).homeResolver = allDeclared(settings).then(async ({ accepted }) => {
    const objects = homeObjects(withAppsInCode(settings));
    if (objects.resolver.length + objects.proxy.length === 0) return [];
    await accepted;
    return new HomeAccess(name, objects, opts).resolver;
  });
}
