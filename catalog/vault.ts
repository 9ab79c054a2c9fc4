import { type ChartWorkload, type InstalledChart, vpsWorkload } from "./chart";

/** The workloads that both charts have. */
const workloads = (name: "openbao" | "vault"): readonly ChartWorkload[] => [
  {
    kind: "StatefulSet",
    name,
    placement: "members",
    placementPaths: ["server"],
    labels: { component: "server" },
    enabledBy: [{ path: "server.enabled", default: true }],
    replicas: {
      path: "server.ha.replicas",
      default: 3,
      enabledBy: { path: "server.ha.enabled", default: false },
    },
    disruptionBudget: "server.ha.disruptionBudget",
    // The stack file sets the size.
    containers: [{ name, resources: "server.resources", ports: [8200, 8201, 8202] }],
    extraContainers: "server.extraContainers",
    claim: {
      storageClass: "server.dataStorage.storageClass",
      size: "server.dataStorage.size",
      defaultSize: "10Gi",
      enabled: { path: "server.dataStorage.enabled", default: true },
    },
  },
  // Enabled by default, without resource limits.
  vpsWorkload(`${name}-agent-injector`, "injector", {
    container: "sidecar-injector",
    enabled: true,
  }),
];

/** Only OpenBao's chart has it. It cannot set affinity or a node selector. */
const snapshotAgent: ChartWorkload = {
  kind: "CronJob",
  name: "openbao-snapshot",
  placement: "vps",
  placementPaths: [],
  enabledBy: [{ path: "snapshotAgent.enabled", default: false }],
  containers: [{ name: "bao-snapshot", resources: "snapshotAgent.resources" }],
};

const shared = {
  namespace: "vault",
  timeoutSeconds: 600,
  atomic: false,
  skipAwait: true,
  images: ["server.image"],
  defaults: {
    server: { updateStrategyType: "OnDelete", ha: { disruptionBudget: { enabled: true } } },
  },
} as const;

export const openbao = {
  ...shared,
  name: "openbao",
  source: "0.29.2, openbao.github.io/openbao-helm",
  nextVersion: { needs: "A snapshot, because the data cannot be downgraded." },
  release: "openbao",
  chart: "openbao",
  repository: "https://openbao.github.io/openbao-helm",
  version: "0.29.2",
  workloads: [...workloads("openbao"), snapshotAgent],
} as const satisfies InstalledChart;

export const vault = {
  ...shared,
  name: "vault",
  source: "0.34.1, helm.releases.hashicorp.com",
  nextVersion: { needs: "A snapshot, because the data cannot be downgraded." },
  release: "vault",
  chart: "vault",
  repository: "https://helm.releases.hashicorp.com",
  version: "0.34.1",
  workloads: workloads("vault"),
} as const satisfies InstalledChart;
