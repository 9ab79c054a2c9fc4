import { stringify } from "yaml";
import { size } from "../../../../catalog/chart";
import type { CoreSettings } from "../../../../config/sections/settings";
import { images } from "../images";
import { prober, proberFiles } from "./exporters";
import { scrapeAccess, type ScrapeConfig, scrapeInterval, type Scraper } from "./scrapeConfigs";
import { configDirectory, fieldVariable, reads, type Workload } from "./workload";

/* An agent on each node reads its logs. It sends them to one collector, which alone reaches the destination. */

export const collectorName = "collector";
export const otlpPort = 4318;

export const collectorUrl = (namespace: string): string =>
  `http://${collectorName}.${namespace}.svc.cluster.local:${otlpPort}`;

/** Where the collector sends its data. */
export interface Destination {
  /** Settings of the exporter `otlp_http`. */
  readonly exporter: object;
  readonly env?: readonly object[];
  /** With these, it also sends metrics and the traces of applications. */
  readonly scrapeConfigs?: readonly ScrapeConfig[];
}

const retriesForever = { retry_on_failure: { max_elapsed_time: "0s" } };

/**
 * Splits large requests, and merges none. Loki rejects a request above 4 MB with a status that asks for a retry, so
 * it would block the queue forever. The agents cut a line at 1 MiB.
 */
const batch = { sizer: "bytes", min_size: 0, max_size: 2 * 1_024 * 1_024 };

/** A configuration whose pipelines have these receivers, by signal. */
const configuration = (
  parts: { readonly receivers: object; readonly exporter: object; readonly extensions?: object },
  signals: Readonly<Record<string, readonly string[]>>,
): string =>
  stringify(
    {
      receivers: parts.receivers,
      processors: {
        memory_limiter: { check_interval: "1s", limit_percentage: 75, spike_limit_percentage: 15 },
      },
      exporters: { otlp_http: { ...parts.exporter, ...retriesForever } },
      extensions: parts.extensions ?? {},
      service: {
        extensions: Object.keys(parts.extensions ?? {}),
        telemetry: { logs: { level: "warn" }, metrics: { level: "none" } },
        pipelines: Object.fromEntries(
          Object.entries(signals).map(([signal, receivers]) => [
            signal,
            { receivers, processors: ["memory_limiter"], exporters: ["otlp_http"] },
          ]),
        ),
      },
    },
    { aliasDuplicateObjects: false },
  );

const container = {
  name: "collector",
  image: images.collector,
  args: [`--config=${configDirectory}/collector.yaml`],
};

export function agent({ namespace }: Scraper, { cluster }: CoreSettings): Workload {
  const stateDirectory = `/var/lib/hybrid-${namespace}`;
  const files = {
    start_at: "beginning",
    include_file_path: true,
    storage: "file_storage",
    retry_on_failure: { enabled: true, max_elapsed_time: "0s" },
    resource: { "k8s.cluster.name": cluster.name, "k8s.node.name": "${env:NODE_NAME}" },
  };
  const serviceName = (expression: string) => ({
    type: "add",
    field: 'resource["service.name"]',
    value: `EXPR(${expression})`,
  });
  const receivers = {
    "file_log/pods": {
      ...files,
      include: ["/var/log/pods/*/*/*.log"],
      operators: [{ type: "container" }, serviceName('resource["k8s.container.name"]')],
    },
    "file_log/talos": {
      ...files,
      include: ["/var/log/*.log"],
      // The kernel's audit has a line for each change of the packet filter.
      exclude: ["/var/log/auditd.log"],
      operators: [serviceName('"talos/" + trimSuffix(attributes["log.file.name"], ".log")')],
    },
  };
  // While the collector is away, the queue on disk fills. Then the agent stops reading.
  const queue = { storage: "file_storage", num_consumers: 1, block_on_overflow: true };
  const parts = {
    receivers,
    exporter: { endpoint: collectorUrl(namespace), sending_queue: queue },
    extensions: { file_storage: { directory: stateDirectory } },
  };
  return {
    name: "agent",
    namespace,
    runsOn: "every",
    // The logs belong to root.
    user: 0,
    files: { "collector.yaml": configuration(parts, { logs: Object.keys(receivers) }) },
    containers: [
      {
        ...container,
        size: size(20, 96, 192),
        env: [fieldVariable("NODE_NAME", "spec.nodeName")],
        mounts: [
          { name: "logs", mountPath: "/var/log", readOnly: true },
          { name: "state", mountPath: stateDirectory },
        ],
      },
    ],
    volumes: [
      { name: "logs", hostPath: { path: "/var/log" } },
      { name: "state", hostPath: { path: stateDirectory, type: "DirectoryOrCreate" } },
    ],
  };
}

/** The collector reads `$` as the start of a variable. */
export const literal = <Value>(value: Value): Value =>
  JSON.parse(JSON.stringify(value).replaceAll("$", () => "$$")) as Value;

export function collector({ namespace, site }: Scraper, destination: Destination): Workload {
  const { exporter, env = [], scrapeConfigs } = destination;
  const config = { global: { scrape_interval: scrapeInterval }, scrape_configs: scrapeConfigs };
  const receivers = {
    otlp: { protocols: { http: { endpoint: `0.0.0.0:${otlpPort}` } } },
    k8s_events: { auth_type: "serviceAccount" },
    ...(scrapeConfigs && { prometheus: { config: literal(config) } }),
  };
  // A full queue refuses further data, which the agents keep.
  const queued = { ...exporter, sending_queue: { queue_size: 200, num_consumers: 2, batch } };
  const signals = {
    logs: ["otlp", "k8s_events"],
    ...(scrapeConfigs && { metrics: ["otlp", "prometheus"], traces: ["otlp"] }),
  };
  const own = {
    ...container,
    size: scrapeConfigs ? size(50, 256, 768) : size(20, 96, 384),
    env,
    port: otlpPort,
  };
  return {
    name: collectorName,
    namespace,
    runsOn: site,
    access: [reads("", "events"), ...(scrapeConfigs ? scrapeAccess : [])],
    service: {},
    files: {
      "collector.yaml": configuration({ receivers, exporter: queued }, signals),
      ...(scrapeConfigs && proberFiles),
    },
    containers: scrapeConfigs ? [own, prober] : [own],
  };
}
