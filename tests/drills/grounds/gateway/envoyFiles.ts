import { createHash } from "node:crypto";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../base/json";

/* In place of Cilium's agent: gives Envoy the translation as files, without the filters `cilium.*`. */

export const envoyDirectory = "/run/cilium/envoy";

export interface Endpoint {
  readonly address: string;
  readonly portValue: number;
}

export interface EnvoyInputs {
  /** From the chart. */
  readonly bootstrap: JsonObject;
  /** The data of the ConfigMap `cilium-config`. */
  readonly config: JsonObject;
  readonly resources: readonly JsonObject[];
  readonly secrets: readonly JsonObject[];
  /** @param service as `<namespace>/<name>` */
  readonly endpointsOf: (service: string) => readonly Endpoint[];
}

const source = (name: string): JsonObject => ({
  pathConfigSource: { path: `${envoyDirectory}/${name}.json` },
});

const onPort = (portValue: number): JsonObject => ({
  address: { socketAddress: { address: "0.0.0.0", portValue } },
});

/** Without the host network, a listener has no address, and Cilium's datapath leads both ports to it. */
const listenerOf = (listener: JsonObject): JsonObject => ({
  ...(!("address" in listener) && { ...onPort(80), additionalAddresses: [onPort(443)] }),
  ...(JSON.parse(JSON.stringify(listener), (key, value: JsonObject) =>
    key === "rds" ? { ...value, configSource: source(textAt(value, "routeConfigName")) } : value,
  ) as JsonObject),
});

function clusterOf(
  { edsClusterConfig, ...cluster }: JsonObject,
  { config, endpointsOf }: EnvoyInputs,
): JsonObject {
  const clusterName = textAt(edsClusterConfig, "serviceName");
  const lbEndpoints = endpointsOf(clusterName.replace(/:.*/, "")).map((one) => ({
    endpoint: { address: { socketAddress: { ...one } } },
  }));
  const limits = {
    maxRetries: textAt(config, "proxy-max-concurrent-retries"),
    maxConnections: textAt(config, "proxy-cluster-max-connections"),
    maxRequests: textAt(config, "proxy-cluster-max-requests"),
    maxPendingRequests: textAt(config, "proxy-cluster-max-pending-requests"),
  };
  return {
    circuitBreakers: { thresholds: [limits] },
    ...cluster,
    type: "STATIC",
    loadAssignment: { clusterName, endpoints: [{ lbEndpoints }] },
  };
}

/** Under the name of the operator's copy. */
function secretOf({ metadata, data }: JsonObject, config: JsonObject): JsonObject {
  const original = ["secret", textAt(metadata, "namespace"), textAt(metadata, "name")];
  const hash = createHash("sha256").update(original.join("\0")).digest("hex");
  return {
    name: `${textAt(config, "gateway-api-secrets-namespace")}/cilium-sync-secret-${hash}`,
    tlsCertificate: {
      certificateChain: { inlineBytes: textAt(data, "tls.crt") },
      privateKey: { inlineBytes: textAt(data, "tls.key") },
    },
  };
}

/** The files of `envoyDirectory`, by their names without `.json`. */
export function envoyFiles(inputs: EnvoyInputs): Readonly<Record<string, JsonObject>> {
  const { bootstrap, config, resources, secrets } = inputs;
  const ofType = (type: string): JsonObject[] =>
    resources.filter((one) => textAt(one, "@type").endsWith(`.${type}`));
  const fixed = objectAt(bootstrap, "staticResources");
  return {
    bootstrap: {
      ...bootstrap,
      staticResources: {
        ...fixed,
        clusters: objectsAt(fixed, "clusters").filter(({ name }) => name === "/envoy-admin"),
        secrets: secrets.map((one) => secretOf(one, config)),
      },
      dynamicResources: { ldsConfig: source("listeners"), cdsConfig: source("clusters") },
    },
    listeners: { resources: ofType("Listener").map(listenerOf) },
    clusters: { resources: ofType("Cluster").map((one) => clusterOf(one, inputs)) },
    ...Object.fromEntries(
      ofType("RouteConfiguration").map((one) => [textAt(one, "name"), { resources: [one] }]),
    ),
  };
}
