import { csiSidecar, type InstalledChart, size } from "./chart";

const controllerSpread = {
  maxSkew: 1,
  topologyKey: "kubernetes.io/hostname",
  whenUnsatisfiable: "DoNotSchedule",
  labelSelector: {
    matchLabels: {
      "app.kubernetes.io/name": "proxmox-csi-plugin",
      "app.kubernetes.io/instance": "proxmox-csi-plugin",
      "app.kubernetes.io/component": "controller",
    },
  },
};

/** CSI driver for Proxmox volumes. */
export const proxmoxCsi = {
  name: "proxmox-csi-plugin",
  source: "0.5.9, ghcr.io/sergelogvinov/charts",
  nextVersion: {
    needs: "The same parameters of the StorageClasses, and its privileges in the Proxmox role.",
  },
  release: "proxmox-csi-plugin",
  namespace: "csi-proxmox",
  chart: "oci://ghcr.io/sergelogvinov/charts/proxmox-csi-plugin",
  version: "0.5.9",
  timeoutSeconds: 600,
  atomic: true,
  images: [
    ...["plugin", "attacher", "provisioner", "resizer"].map((name) => `controller.${name}.image`),
    "node.plugin.image",
    "node.driverRegistrar.image",
    "livenessprobe.image",
  ],
  storageClasses: {
    path: "storageClass",
    provisioner: "csi.proxmox.sinextra.dev",
    defaultReclaimPolicy: "Delete",
  },
  defaults: {
    priorityClassName: "system-cluster-critical",
    updateStrategy: { rollingUpdate: { maxUnavailable: 1 } },
  },
  workloads: [
    {
      kind: "Deployment",
      name: "proxmox-csi-plugin-controller",
      placement: "home",
      // The chart ignores `controller.nodeSelector`.
      placementPaths: [""],
      labels: { "app.kubernetes.io/component": "controller" },
      podSpec: { topologySpreadConstraints: [controllerSpread] },
      strategy: "updateStrategy",
      // The topology spread of the chart includes tainted nodes, so a second replica would stay pending.
      replicas: { path: "replicaCount", default: 1, count: 1 },
      secret: { name: "existingConfigSecret", key: "existingConfigSecretKey" },
      containers: [
        {
          name: "proxmox-csi-plugin-controller",
          resources: "controller.plugin.resources",
          size: size(10, 32, 128),
        },
        csiSidecar("csi-attacher", "controller.attacher.resources"),
        csiSidecar("csi-provisioner", "controller.provisioner.resources"),
        csiSidecar("csi-resizer", "controller.resizer.resources"),
        // The DaemonSet uses the same path.
        csiSidecar("liveness-probe", "livenessprobe.resources"),
      ],
    },
    {
      kind: "DaemonSet",
      name: "proxmox-csi-plugin-node",
      placement: "home",
      placementPaths: ["node"],
      labels: { "app.kubernetes.io/component": "node" },
      podSpec: { priorityClassName: "system-node-critical" },
      containers: [
        {
          name: "proxmox-csi-plugin-node",
          resources: "node.plugin.resources",
          size: size(10, 32, 128),
          isPrivileged: true,
        },
        csiSidecar("csi-node-driver-registrar", "node.driverRegistrar.resources"),
        csiSidecar("liveness-probe", "livenessprobe.resources"),
      ],
    },
  ],
} as const satisfies InstalledChart;
