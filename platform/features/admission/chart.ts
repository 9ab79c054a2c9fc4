import {
  type ChartWorkload,
  homeWorkload,
  type InstalledChart,
  size,
} from "../../../catalog/chart";

const manager = (name: string, path: string, ports: readonly number[]): ChartWorkload =>
  homeWorkload(name, path, {
    container: "manager",
    size: size(20, 128, 512),
    ports: [...ports, 8888, 9090],
    isLimitedByDefault: true,
    labels: {
      app: "gatekeeper",
      "gatekeeper.sh/operation": ports.length > 0 ? "webhook" : "audit",
    },
    hasOnlyOwnLabels: true,
  });

const onLinux = { nodeSelector: { "kubernetes.io/os": "linux" } };
const podAffinityTerm = {
  labelSelector: {
    matchExpressions: [{ key: "gatekeeper.sh/operation", operator: "In", values: ["webhook"] }],
  },
  topologyKey: "kubernetes.io/hostname",
};
const apart = {
  preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm, weight: 100 }],
};

/** The webhook of Gatekeeper, and its audit of existing objects. */
export const gatekeeper = {
  name: "gatekeeper",
  source: "3.23.1, open-policy-agent.github.io/gatekeeper/charts",
  nextVersion: { needs: "The same version in `tools/go/gator`.", hasCrdsDirectory: true },
  release: "gatekeeper",
  namespace: "gatekeeper-system",
  chart: "gatekeeper",
  repository: "https://open-policy-agent.github.io/gatekeeper/charts",
  version: "3.23.1",
  timeoutSeconds: 600,
  atomic: true,
  defaults: {
    controllerManager: { ...onLinux, affinity: { podAntiAffinity: apart } },
    audit: onLinux,
    pdb: { controllerManager: { minAvailable: 1 } },
  },
  images: ["image"],
  workloads: [
    {
      ...manager("gatekeeper-controller-manager", "controllerManager", [8443]),
      replicas: { path: "replicas", default: 3, count: 1 },
    },
    manager("gatekeeper-audit", "audit", []),
  ],
} as const satisfies InstalledChart;
