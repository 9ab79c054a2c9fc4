import { privateRoots } from "../../../config/model/network/trustedRoots";
import type { AppExtension, Plan } from "../../../config/model/plans/plan";
import { contentsOf, type Received } from "../../plans/requests";
import { secretVariable } from "../../../base/kubernetes/secretVariable";
import type { App } from "../../apps/model/apps";
import { placementOf } from "../../../config/model/nodes/placement";
import type { CoreSettings } from "../../../config/sections/settings";
import { collectionPlan, scrapeConfigsOf } from "../monitoring/collection/collection";
import {
  agent,
  collector,
  collectorName,
  collectorUrl,
  literal,
  otlpPort,
} from "../monitoring/collection/collectors";
import { appName } from "../monitoring/collection/targets";
import { authorizationSecret, namespace, nodePort, type Telemetry } from "./schema";

export const planTelemetry = (
  own: Telemetry,
  core: CoreSettings,
  received: Received<"telemetry">,
): Plan => {
  const { endpoint, authorization = false, site = placementOf(core).bulkSite } = own;
  const scraper = { namespace, name: collectorName, site, nodePort };
  const requests = contentsOf(received);
  const ofCluster = { target_label: "k8s_cluster_name", replacement: core.cluster.name };
  const roots = privateRoots(core.certificates);
  const sender = collector(scraper, {
    exporter: {
      endpoint: literal(endpoint),
      ...(authorization && { headers: { Authorization: "${env:AUTHORIZATION}" } }),
      ...(roots !== undefined && { tls: { ca_pem: roots, include_system_ca_certs_pool: true } }),
    },
    env: authorization ? [secretVariable("AUTHORIZATION", authorizationSecret)] : [],
    scrapeConfigs: scrapeConfigsOf(scraper, core, requests).map((job) => ({
      ...job,
      relabel_configs: [...job.relabel_configs, ofCluster],
    })),
  });
  return {
    ...collectionPlan(
      { scraper, requests, chains: [[sender, agent(scraper, core)]], openPort: otlpPort },
      core,
    ),
    summary: [`metrics, logs, events and traces go to ${endpoint}`],
  };
};

/** The variables that the SDKs of OpenTelemetry read, and the way to the collector. */
export const connectApp = ({ name }: App, _: Telemetry, core: CoreSettings): AppExtension => ({
  env: {
    OTEL_EXPORTER_OTLP_ENDPOINT: collectorUrl(namespace),
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
    OTEL_SERVICE_NAME: name,
    OTEL_RESOURCE_ATTRIBUTES: `k8s.cluster.name=${core.cluster.name},k8s.namespace.name=${name}`,
  },
  egress: [{ namespace, labels: { [appName]: collectorName }, port: otlpPort }],
});
