import { avoidNodes, csiSidecar, type InstalledChart, size } from "./chart";

const cpuLimit = (cpu: string) => ({ resources: { limits: { cpu } } });

/** Mounts secrets of Vault as files. */
export const secretsStoreCsi = {
  name: "secrets-store-csi-driver",
  source: "1.6.0, kubernetes-sigs.github.io/secrets-store-csi-driver/charts",
  nextVersion: {
    hasCrdsDirectory: true,
    needs: "The same directory for the sockets of providers, and `tokenRequests`.",
  },
  release: "secrets-store-csi-driver",
  namespace: "vault",
  chart: "secrets-store-csi-driver",
  repository: "https://kubernetes-sigs.github.io/secrets-store-csi-driver/charts",
  version: "1.6.0",
  timeoutSeconds: 600,
  atomic: true,
  images: ["linux.image", "linux.registrarImage", "linux.livenessProbeImage"],
  defaults: {
    linux: {
      affinity: { nodeAffinity: avoidNodes({ type: "virtual-kubelet" }) },
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
      tolerations: [{ operator: "Exists" }],
      driver: cpuLimit("200m"),
      registrar: cpuLimit("100m"),
      livenessProbe: cpuLimit("100m"),
    },
  },
  hasCpuLimits: true,
  workloads: [
    {
      kind: "DaemonSet",
      name: "secrets-store-csi-driver",
      placement: "every",
      placementPaths: ["linux"],
      podSpec: { nodeSelector: { "kubernetes.io/os": "linux" } },
      strategy: "linux.updateStrategy",
      containers: [
        {
          ...csiSidecar("node-driver-registrar", "linux.registrar.resources"),
          isLimitedByDefault: true,
        },
        {
          name: "secrets-store",
          resources: "linux.driver.resources",
          size: size(10, 48, 200),
          ports: [9808, 8095],
          isLimitedByDefault: true,
          isPrivileged: true,
        },
        {
          ...csiSidecar("liveness-probe", "linux.livenessProbe.resources"),
          isLimitedByDefault: true,
        },
      ],
    },
  ],
} as const satisfies InstalledChart;

/** The name by which a volume selects the driver. */
export const secretsStoreDriver = "secrets-store.csi.k8s.io";
