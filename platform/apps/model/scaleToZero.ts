import { size } from "../../../catalog/chart";
import { isStopped } from "./stopped";
import { podsOf, tcp } from "../../../config/names/networkRules";
import { valueAt } from "../../../base/values";

/* What applications and `hybrid:serverless` both know of Knative Serving. */

/** The key belongs to `hybrid:serverless`. */
export const hasScaleToZero = (app: unknown): boolean => valueAt(app, "scaleToZero") === true;

/** Whether an application runs as a Knative Service. A request would wake that, so a stopped one is a Deployment. */
export const scalesToZero = (app: unknown): boolean => hasScaleToZero(app) && !isStopped(app);

export const servingNamespace = "knative-serving";
export const servingApi = "serving.knative.dev/v1";

/** Knative creates a Service of this name. That of the application keeps its own. */
export const knativeServiceName = (app: string): string => `${app}-server`;

/** The proxy that finds a Knative Service by the host name of a request. Its Services have port 80. */
export const kourier = {
  labels: { app: "3scale-kourier-gateway" },
  /** For the Gateway. */
  external: { service: "kourier", port: 8080 },
  /** For pods. It also serves the private services. */
  internal: { service: "kourier-internal", port: 8081 },
} as const;

/** The container that Knative adds to each pod. */
export const queueProxy = { name: "queue-proxy", size: size(10, 32, 128) } as const;

const knativePods = (...apps: readonly string[]) =>
  apps.map((app) => podsOf(servingNamespace, { app }));

/** Ingress rules of the pods of a Knative Service: requests in HTTP/1 and HTTP/2, and their number. */
export const fromKnative = [
  { fromEndpoints: knativePods(kourier.labels.app, "activator"), toPorts: [8012, 8013].map(tcp) },
  { fromEndpoints: knativePods("autoscaler"), toPorts: [tcp(9090)] },
] as const;

/** Egress rule of the callers of a Knative Service. */
export const toKourier = {
  toEndpoints: knativePods(kourier.labels.app),
  toPorts: [tcp(kourier.internal.port)],
} as const;

/**
 * An ingress rule of Kourier. All callers share one port, so Cilium decides by the host name.
 *
 * @param host a regular expression without the port
 * @param requests HTTP rules of Cilium. Default: all requests.
 */
export const kourierRule = (
  callers: readonly object[],
  host: string,
  requests: readonly object[] = [{}],
) => ({
  fromEndpoints: callers,
  toPorts: [
    {
      ...tcp(kourier.internal.port),
      rules: { http: requests.map((request) => ({ ...request, host: `^${host}(:80)?$` })) },
    },
  ],
});
