import {
  type ChartWorkload,
  type ContainerSize,
  homeWorkload,
  type InstalledChart,
  size,
} from "../../../catalog/chart";

export const namespace = "crossplane-system";

/** `tools/go/composition-function` has the source of the function for the drill. */
export const packages = {
  function: "xpkg.crossplane.io/crossplane-contrib/function-go-templating:v0.13.3",
  keycloak: "xpkg.upbound.io/crossplane-contrib/provider-keycloak:v3.0.0",
} as const;

function workload(
  name: string,
  path: string,
  resources: string,
  used: ContainerSize,
): ChartWorkload {
  const container = { resources, size: used, isLimitedByDefault: true } as const;
  return homeWorkload(name, path, {
    labels: { app: name, release: "crossplane" },
    replicas: { path: path === "" ? "replicas" : `${path}.replicas`, default: 1 },
    containers: [
      { ...container, name: "crossplane-init", isInit: true },
      { ...container, name: "crossplane", ...(path === "" && { ports: [8081] }) },
    ],
  });
}

/** Its init container installs the CRDs, so Helm never removes them. */
export const crossplane = {
  name: "crossplane",
  source: "2.3.4, charts.crossplane.io/stable",
  nextVersion: {
    needs: "The same version in tools/go/crossplane, and a run of the drill selfService.",
    oneMinorAtATime: true,
  },
  release: "crossplane",
  namespace,
  chart: "crossplane",
  repository: "https://charts.crossplane.io/stable",
  version: "2.3.4",
  timeoutSeconds: 600,
  // A rollback would run the old programs on migrated CRDs.
  atomic: false,
  isRestricted: true,
  images: ["image"],
  definitionUrls: [
    "apiextensions.crossplane.io_compositeresourcedefinitions",
    "apiextensions.crossplane.io_compositions",
    "pkg.crossplane.io_deploymentruntimeconfigs",
    "pkg.crossplane.io_functions",
  ].map(
    (file) =>
      `https://raw.githubusercontent.com/crossplane/crossplane/v{version}/cluster/crds/${file}.yaml`,
  ),
  hasCpuLimits: true,
  workloads: [
    workload("crossplane", "", "resourcesCrossplane", size(20, 192, 1_024)),
    workload("crossplane-rbac-manager", "rbacManager", "resourcesRBACManager", size(10, 48, 256)),
  ],
} as const satisfies InstalledChart;
