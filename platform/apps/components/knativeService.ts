import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { httpRule } from "../model/calls";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import type { App } from "../model/apps";
import {
  knativeServiceName,
  kourier,
  kourierRule,
  servingApi,
  servingNamespace,
} from "../model/scaleToZero";
import { internalPathsOf } from "../model/internalPaths";
import { operatorObject } from "../../../components/shared/kubernetes/operatorObject";
import { type PublicRouteArgs, publicRoute } from "./publicRoute";
import type { AppConfiguration } from "./configuration";
import { deploymentOptions, pullSeconds } from "./deployment";
import { knativePodSpec } from "./knativePod";
import { labelsOf } from "./appNames";
import { namespaced } from "./routeRules";

/* An application with `scaleToZero`. Its Service and its route lead to Kourier. */

type Options = pulumi.CustomResourceOptions;

/** Knative's default. */
const requestSeconds = 300;

/** Creates the Knative Service of an application. Pulumi waits until it has answered once. */
export function knativeService(
  name: string,
  app: App,
  { podAnnotations, workloadAnnotations }: AppConfiguration,
  opts: Options,
): pulumi.Resource {
  const { "pulumi.com/skipAwait": skipAwait, ...forDeployment } = workloadAnnotations;
  // Knative copies these to the Deployment of the revision.
  const annotations = {
    ...podAnnotations,
    ...forDeployment,
    "autoscaling.knative.dev/max-scale": String(app.replicas),
    "serving.knative.dev/progress-deadline": `${pullSeconds + app.startSeconds}s`,
    // A revision whose first pod misses the deadline never starts again. Its Secret may be filled much later.
    ...(skipAwait !== undefined && { "autoscaling.knative.dev/initial-scale": "0" }),
  };
  const timeoutSeconds = Math.max(requestSeconds, app.stopSeconds);
  return new k8s.apiextensions.CustomResource(
    name,
    {
      apiVersion: servingApi,
      kind: "Service",
      metadata: {
        name: knativeServiceName(app.name),
        namespace: app.name,
        labels: { "networking.knative.dev/visibility": "cluster-local" },
        annotations: { "pulumi.com/waitFor": "condition=Ready" },
      },
      spec: {
        template: {
          metadata: { labels: labelsOf(app.name), annotations },
          spec: { ...knativePodSpec(app), timeoutSeconds },
        },
      },
    },
    { ...opts, ...deploymentOptions(app) },
  );
}

/** The spec of a policy that lets these applications call one that scales to zero. */
export const kourierPolicySpec = (
  app: string,
  callers: readonly string[],
  limits: ReadonlyMap<string, readonly string[]>,
) => ({
  endpointSelector: { matchLabels: kourier.labels },
  ingress: callers.map((caller) =>
    kourierRule([namespaced(caller)], `${app}[.]${app}`, limits.get(caller)?.map(httpRule)),
  ),
});

/** Creates that policy for the callers in the stack file. */
export function admitCallers(
  name: string,
  app: string,
  callers: readonly string[],
  limits: ReadonlyMap<string, readonly string[]>,
  opts: Options,
): void {
  if (callers.length === 0) return;
  operatorObject(
    `${name}-callers`,
    ciliumPolicy({
      name: `to.${app}`,
      namespace: servingNamespace,
      spec: kourierPolicySpec(app, callers, limits),
    }),
    opts,
  );
}

/**
 * Creates what leads from the addresses of an application to its Knative Service. Service and route have the
 * names that they have without `scaleToZero`, and change only after `opts.dependsOn`.
 */
export function knativeAddresses(
  name: string,
  app: App,
  settings: PublicRouteArgs["settings"],
  opts: Options,
): void {
  const ref = { apiVersion: servingApi, kind: "Service", name: knativeServiceName(app.name) };
  // Not awaited: the former owner of a host name gives it up at the end of the run.
  const mappings = [`${app.name}.${app.name}`, ...app.hostnames].map((hostname) =>
    operatorObject(
      `${name}-host.${hostname}`,
      {
        apiVersion: "serving.knative.dev/v1beta1",
        kind: "DomainMapping",
        name: hostname,
        namespace: app.name,
        spec: { ref },
      },
      opts,
    ),
  );
  const afterMappings = { ...opts, dependsOn: mappings };
  new k8s.core.v1.Service(
    `${name}-service`,
    {
      metadata: {
        name: app.name,
        namespace: app.name,
        annotations: { "pulumi.com/skipAwait": "true" },
      },
      spec: {
        type: "ExternalName",
        externalName: `${kourier.internal.service}.${servingNamespace}.svc.cluster.local`,
      },
    },
    afterMappings,
  );
  if (app.hostnames.length === 0) return;
  const backend = { name: kourier.external.service, namespace: servingNamespace };
  const grant = operatorObject(
    `${name}-grant`,
    {
      apiVersion: "gateway.networking.k8s.io/v1beta1",
      kind: "ReferenceGrant",
      name: app.name,
      namespace: servingNamespace,
      spec: {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: app.name }],
        to: [{ group: "", kind: "Service", name: backend.name }],
      },
    },
    afterMappings,
  );
  const pods = { labels: kourier.labels, port: kourier.external.port };
  publicRoute(
    `${name}-route`,
    {
      settings,
      hostname: app.hostnames,
      namespace: app.name,
      service: app.name,
      port: 80,
      pods,
      internalPaths: internalPathsOf(app),
      backend,
    },
    { ...opts, dependsOn: [grant] },
  );
}
