import { homeWorkload, type InstalledChart, size } from "../../../catalog/chart";

/** The release of Kourier names `v1.37-latest`, which gets no security updates. */
export const images = { envoy: "docker.io/envoyproxy/envoy:v1.39.6" } as const;

/** It installs the Serving and the Eventing of its own version. Neither has a chart. */
export const knativeOperator = {
  name: "knative-operator",
  source: "v1.23.0, knative.github.io/operator",
  nextVersion: {
    needs:
      "The Envoy and the `oldestKubernetes` of that release, its modules in tools/go/knative/go.mod, and `make drill NAME=serverless`.",
    oneMinorAtATime: true,
  },
  release: "knative-operator",
  namespace: "knative-operator",
  chart: "knative-operator",
  repository: "https://knative.github.io/operator",
  version: "v1.23.0",
  timeoutSeconds: 600,
  // The release contains the CRDs.
  atomic: false,
  losesDefinitions: true,
  images: ["knative_operator.knative_operator", "knative_operator.operator_webhook"],
  hasCpuLimits: true,
  workloads: [
    homeWorkload("knative-operator", "knative_operator.knative_operator", {
      size: size(10, 96, 512),
      labels: { name: "knative-operator", "app.kubernetes.io/name": "knative-operator" },
      hasOnlyOwnLabels: true,
      isLimitedByDefault: true,
    }),
    homeWorkload("operator-webhook", "knative_operator.operator_webhook", {
      size: size(5, 24, 128),
      labels: { app: "operator-webhook", "app.kubernetes.io/name": "knative-operator" },
      hasOnlyOwnLabels: true,
      isLimitedByDefault: true,
    }),
  ],
} as const satisfies InstalledChart;

/** Knative's programs exit on an older version. */
export const oldestKubernetes = "v1.34.0";
