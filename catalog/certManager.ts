import { type ChartWorkload, type InstalledChart, size } from "./chart";

const linux = { "kubernetes.io/os": "linux" };
const labels = (name: string, component: string): Readonly<Record<string, string>> => ({
  "app.kubernetes.io/name": name,
  "app.kubernetes.io/component": component,
});

const component = (
  name: "webhook" | "cainjector",
  count: number,
  ports: readonly number[],
  sizes: readonly [number, number, number],
) =>
  ({
    kind: "Deployment",
    name: `cert-manager-${name}`,
    placement: "vps",
    // The global node selector has precedence.
    placementPaths: ["global", name],
    labels: labels(name, name),
    replicas: { path: `${name}.replicaCount`, default: 1, count },
    strategy: `${name}.strategy`,
    disruptionBudget: `${name}.podDisruptionBudget`,
    containers: [
      {
        name: `cert-manager-${name}`,
        resources: `${name}.resources`,
        size: size(...sizes),
        ports,
      },
    ],
  }) as const satisfies ChartWorkload;

export const certManager = {
  name: "cert-manager",
  source: "v1.21.4, quay.io/jetstack/charts",
  nextVersion: {
    oneMinorAtATime: true,
    needs: "Values without removed keys: the chart's schema rejects them.",
  },
  release: "cert-manager",
  namespace: "cert-manager",
  chart: "oci://quay.io/jetstack/charts/cert-manager",
  version: "v1.21.4",
  timeoutSeconds: 600,
  // The release contains the CRDs.
  atomic: false,
  images: ["image", "webhook.image", "cainjector.image", "startupapicheck.image"],
  defaults: {
    crds: { enabled: false, keep: true },
    nodeSelector: linux,
    webhook: { nodeSelector: linux },
    cainjector: { nodeSelector: linux },
    startupapicheck: { nodeSelector: linux },
  },
  workloads: [
    {
      kind: "Deployment",
      name: "cert-manager",
      placement: "vps",
      placementPaths: ["global", ""],
      labels: labels("cert-manager", "controller"),
      replicas: { path: "replicaCount", default: 1, count: 2 },
      strategy: "strategy",
      disruptionBudget: "podDisruptionBudget",
      containers: [
        {
          name: "cert-manager-controller",
          resources: "resources",
          size: size(10, 64, 192),
          ports: [9402, 9403],
        },
      ],
    },
    {
      ...component("webhook", 2, [10250, 6080, 9402], [10, 32, 96]),
      hostNetwork: "webhook.hostNetwork",
    },
    {
      ...component("cainjector", 1, [9402], [10, 64, 192]),
      enabledBy: [{ path: "cainjector.enabled", default: true }],
    },
    {
      kind: "Job",
      name: "cert-manager-startupapicheck",
      placement: "vps",
      placementPaths: ["global", "startupapicheck"],
      labels: labels("startupapicheck", "startupapicheck"),
      enabledBy: [{ path: "startupapicheck.enabled", default: true }],
      containers: [
        {
          name: "cert-manager-startupapicheck",
          resources: "startupapicheck.resources",
          size: size(10, 32, 96),
        },
      ],
    },
  ],
} as const satisfies InstalledChart;
