import {
  type ChartWorkload,
  homeWorkload,
  type InstalledChart,
  size,
} from "../../../catalog/chart";
import { harbor } from "../../../catalog/harbor";

export const namespace = "harbor";

/** The tag of all images. In the release of the chart, a robot account can become administrator. */
// renovate: datasource=docker depName=docker.io/goharbor/harbor-core
export const imageTag = "v2.15.5";

/** The generated secrets. The chart's defaults are public. */
export const secretName = "harbor-generated";
export const adminPasswordKey = "HARBOR_ADMIN_PASSWORD";

/** The roots of a login provider with a private certificate. */
export const rootsSecret = "harbor-roots";

const claim = (path: string, defaultSize: string) => ({
  storageClass: `persistence.persistentVolumeClaim.${path}.storageClass`,
  size: `persistence.persistentVolumeClaim.${path}.size`,
  defaultSize,
});

const workload = (
  name: string,
  path: string,
  options: Parameters<typeof homeWorkload>[2],
): ChartWorkload =>
  homeWorkload(`harbor-${name}`, path, {
    container: name,
    labels: { component: name },
    // The key `site` decides.
    placement: "any",
    ...options,
  });

/** The workloads that remain with an external database. `catalog/harbor.ts` describes the release of an owner. */
export const harborChart = {
  name: "harbor",
  source: "1.19.1, helm.goharbor.io",
  nextVersion: {
    needs: `${harbor.nextVersion.needs} The same release or a newer patch in \`imageTag\`. Compare the calls in mirror.ts with the new API.`,
  },
  release: "harbor",
  namespace,
  chart: "harbor",
  repository: "https://helm.goharbor.io",
  version: "1.19.1",
  timeoutSeconds: 900,
  // A rollback would run the old programs on a migrated database.
  atomic: false,
  isRestricted: true,
  images: harbor.images ?? [],
  workloads: [
    workload("nginx", "nginx", { size: size(10, 32, 128) }),
    workload("portal", "portal", { size: size(5, 16, 64) }),
    workload("core", "core", { size: size(50, 192, 768) }),
    workload("jobservice", "jobservice", { size: size(10, 64, 384), strategy: "updateStrategy" }),
    workload("registry", "registry", {
      strategy: "updateStrategy",
      containers: [
        { name: "registry", resources: "registry.registry.resources", size: size(20, 96, 768) },
        { name: "registryctl", resources: "registry.controller.resources", size: size(5, 32, 128) },
      ],
      claim: claim("registry", "5Gi"),
    }),
    workload("redis", "redis.internal", {
      kind: "StatefulSet",
      size: size(10, 32, 256),
      claim: claim("redis", "1Gi"),
    }),
    workload("trivy", "trivy", {
      kind: "StatefulSet",
      size: size(50, 512, 1_024),
      isLimitedByDefault: true,
      enabled: true,
      claim: claim("trivy", "5Gi"),
    }),
  ],
} as const satisfies InstalledChart;
