import {
  type ChartWorkload,
  type ContainerSize,
  type InstalledChart,
  size,
  vpsWorkload,
} from "../../../catalog/chart";

const controller = (
  name: string,
  path: string,
  containerSize: ContainerSize,
  { ports = [] as readonly number[], isDefault = true } = {},
): ChartWorkload =>
  vpsWorkload(name, path, {
    container: "manager",
    size: containerSize,
    ports: [...ports, 8080, 9440],
    labels: { app: name },
    hasOnlyOwnLabels: true,
    enabledBy: [{ path: `${path}.create`, default: isDefault }],
  });

const large = size(20, 64, 512);
const small = size(10, 64, 256);

/** The images of Flux 2.8.8. They fix vulnerabilities and a memory leak of the chart's 2.8.5, with the same CRDs. */
export const tags = {
  // renovate: datasource=docker depName=ghcr.io/fluxcd/source-controller
  sourceController: "v1.8.5",
  // renovate: datasource=docker depName=ghcr.io/fluxcd/kustomize-controller
  kustomizeController: "v1.8.5",
  // renovate: datasource=docker depName=ghcr.io/fluxcd/helm-controller
  helmController: "v1.5.5",
  // renovate: datasource=docker depName=ghcr.io/fluxcd/notification-controller
  notificationController: "v1.8.4",
} as const;

/** The controllers of Flux, with their CRDs. */
export const flux = {
  name: "flux2",
  source: "2.18.3, fluxcd-community.github.io/helm-charts",
  nextVersion: {
    needs:
      "The `tags` and `oldestKubernetes` of its Flux release, and `flux migrate` if that removes an API version.",
  },
  release: "flux",
  namespace: "flux-system",
  chart: "flux2",
  repository: "https://fluxcd-community.github.io/helm-charts",
  version: "2.18.3",
  timeoutSeconds: 600,
  // The release contains the CRDs.
  atomic: false,
  images: [...Object.keys(tags), "cli"],
  workloads: [
    {
      ...controller("source-controller", "sourceController", large, { ports: [9090] }),
      isRecreated: true,
    },
    controller("kustomize-controller", "kustomizeController", large),
    controller("helm-controller", "helmController", large),
    controller("notification-controller", "notificationController", small, { ports: [9090, 9292] }),
    controller("image-reflector-controller", "imageReflectionController", small),
    controller("image-automation-controller", "imageAutomationController", small),
    controller("source-watcher", "sourceWatcher", small, { ports: [9090], isDefault: false }),
    {
      kind: "Job",
      name: "flux-flux-check",
      placement: "vps",
      placementPaths: ["cli"],
      hasOnlyOwnLabels: true,
      containers: [
        {
          name: "flux-cli",
          resources: "cli.resources",
          size: size(10, 32, 128),
          isTransient: true,
        },
      ],
    },
  ],
} as const satisfies InstalledChart;

/** The chart's pre-install hook fails on an older version. */
export const oldestKubernetes = "v1.33.0";
