import { type ContainerSize, type InstalledChart, size, vpsWorkload } from "../../../catalog/chart";

export const images = {
  /** The variant `standard` has pgvector and all locales. */
  postgres: "ghcr.io/cloudnative-pg/postgresql:18.7-standard-trixie",
} as const;

/** Newer than the chart's. With 1.30.0, a failover can stall, and a backup that is added later crashes the primary. */
// renovate: datasource=docker depName=ghcr.io/cloudnative-pg/cloudnative-pg
export const operatorVersion = "1.30.2";

/** A failover needs a running operator, so one must survive the loss of the primary's node. */
const redundant = {
  replicas: { path: "replicaCount", default: 1, count: 2 },
  isSpread: true,
} as const;

const common = {
  namespace: "cnpg-system",
  timeoutSeconds: 600,
  // The release contains CRDs.
  atomic: false,
  isRestricted: true,
  images: ["image"],
} as const;

/** The operator, with its CRDs. */
export const cloudNativePg = {
  ...common,
  name: "cloudnative-pg",
  source: "0.29.0, cloudnative-pg.github.io/charts",
  nextVersion: {
    needs:
      "The chart's operator in tools/go/controllers, a patch release of it in `operatorVersion` and tools/go/cloudnative-pg, and `make drill NAME=postgres`. A new operator restarts every instance.",
  },
  release: "cloudnative-pg",
  chart: "cloudnative-pg",
  repository: "https://cloudnative-pg.github.io/charts",
  version: "0.29.0",
  workloads: [
    vpsWorkload("cloudnative-pg", "", {
      ...redundant,
      container: "manager",
      size: size(20, 64, 256),
      ports: [8080, 9443],
    }),
  ],
} as const satisfies InstalledChart;

/** Adds a container to each instance, which archives its WAL and takes base backups. */
export const barmanCloud = {
  ...common,
  name: "plugin-barman-cloud",
  source: "0.7.0, cloudnative-pg.github.io/charts",
  nextVersion: {
    needs:
      "The same plugin in tools/go/controllers, its Barman in drill.mk, and `make drill NAME=postgres`.",
  },
  release: "plugin-barman-cloud",
  chart: "plugin-barman-cloud",
  repository: "https://cloudnative-pg.github.io/charts",
  version: "0.7.0",
  images: ["image", "sidecarImage"],
  workloads: [
    vpsWorkload("plugin-barman-cloud", "", {
      ...redundant,
      container: "barman-cloud",
      size: size(10, 32, 128),
      ports: [9090],
      isRecreated: true,
    }),
  ],
} as const satisfies InstalledChart;

/** The container of the plugin. It needs the limit during a base backup. */
export const archiverSize = size(10, 40, 384);

/** The server that encrypts the archive. It needs about 12 MiB for each upload, and all clusters take their base backups at the same time. */
export const archiveServerSize = (clusters: number): ContainerSize =>
  size(10, 24, 16 * Math.max(8, clusters));
