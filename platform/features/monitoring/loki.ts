import { stringify } from "yaml";
import { size } from "../../../catalog/chart";
import type { Site } from "../../../config/sections/settings";
import { configDirectory, dataDirectory, type Workload } from "./collection/workload";
import { images } from "./images";
import { type Monitoring, namespace } from "./schema";

const port = 3100;
export const lokiUrl = `http://loki.${namespace}.svc.cluster.local:${port}`;

const configuration = (days: number): string =>
  stringify({
    auth_enabled: false,
    analytics: { reporting_enabled: false },
    // At the level `info`, each query would write log lines.
    server: { http_listen_port: port, log_level: "warn" },
    common: {
      instance_addr: "127.0.0.1",
      path_prefix: dataDirectory,
      replication_factor: 1,
      ring: { kvstore: { store: "inmemory" } },
      storage: {
        filesystem: {
          chunks_directory: `${dataDirectory}/chunks`,
          rules_directory: `${dataDirectory}/rules`,
        },
      },
    },
    // The default of 4 GB is above the memory limit.
    ingester: { wal: { replay_memory_ceiling: "512MB" } },
    schema_config: {
      configs: [
        {
          from: "2024-01-01",
          store: "tsdb",
          object_store: "filesystem",
          schema: "v13",
          index: { prefix: "index_", period: "24h" },
        },
      ],
    },
    compactor: { retention_enabled: true, delete_request_store: "filesystem" },
    limits_config: {
      retention_period: `${days * 24}h`,
      // A stream refuses lines that are an hour older than its newest, so nodes must not share one.
      otlp_config: {
        resource_attributes: {
          attributes_config: [{ action: "index_label", attributes: ["k8s.node.name"] }],
        },
      },
    },
  });

/** Loki as one process, with its files on a volume. */
export const loki = ({ logsDays, logsGiB }: Monitoring, site: Site): Workload => ({
  name: "loki",
  namespace,
  runsOn: site,
  volumeGiB: logsGiB,
  service: {},
  files: { "loki.yaml": configuration(logsDays) },
  containers: [
    {
      name: "loki",
      image: images.loki,
      size: size(50, 256, 1_024),
      args: [`-config.file=${configDirectory}/loki.yaml`],
      port,
      ready: "/ready",
      mounts: [{ name: "temporary", mountPath: "/tmp" }],
    },
  ],
  volumes: [{ name: "temporary", emptyDir: {} }],
});
