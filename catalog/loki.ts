import { type Chart, type ChartWorkload, persistence, homeWorkload } from "./chart";

/** A cache. The chart derives its memory limit from the cache size. */
const lokiCache = (name: string, path: string): ChartWorkload =>
  homeWorkload(name, path, {
    kind: "StatefulSet",
    enabled: true,
    containers: [
      { name: "memcached", resources: `${path}.resources`, isLimitedByDefault: true },
      { name: "exporter", resources: "memcachedExporter.resources" },
    ],
    claim: {
      ...persistence(`${path}.persistence`, "10G", false),
      size: `${path}.persistence.storageSize`,
    },
  });

/** Log storage. The entry does not include the subchart for MinIO. */
export const loki: Chart = {
  name: "loki",
  source: "18.11.0, github.com/grafana-community/helm-charts",
  nextVersion: { needs: "The existing periods in `schemaConfig`: a new schema gets a new period." },
  isPartial: true,
  images: [
    "loki.image",
    "singleBinary.image",
    "gateway.image",
    "lokiCanary.image",
    "memcached.image",
  ],
  workloads: [
    homeWorkload("loki", "singleBinary", {
      kind: "StatefulSet",
      placementPaths: ["singleBinary", "defaults", "loki"],
      claim: persistence("singleBinary.persistence", "10Gi", true),
    }),
    homeWorkload("loki-gateway", "gateway", {
      enabled: true,
      placementPaths: ["gateway", "defaults"],
      strategy: "gateway.deploymentStrategy",
    }),
    lokiCache("loki-chunks-cache", "chunksCache"),
    lokiCache("loki-results-cache", "resultsCache"),
    // Tests the log pipeline from every node.
    homeWorkload("loki-canary", "lokiCanary", {
      kind: "DaemonSet",
      enabled: true,
      placement: "any",
    }),
  ],
};
