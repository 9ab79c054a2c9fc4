import { avoidNodes, csiSidecar, type InstalledChart, preferNodes, size } from "./chart";

const providedBy = "instance.hetzner.cloud/provided-by";

/** CSI driver for Hetzner volumes. */
export const hcloudCsi = {
  name: "hcloud-csi",
  source: "2.22.1, charts.hetzner.cloud",
  nextVersion: {
    needs:
      "The same parameters of the StorageClass: they are immutable. Before 2027-10-27, a release that reads `assignee` of a volume: Hetzner then removes `server`, by which 2.22.1 attaches and detaches.",
  },
  release: "hcloud-csi",
  namespace: "kube-system",
  chart: "hcloud-csi",
  repository: "https://charts.hetzner.cloud",
  version: "2.22.1",
  timeoutSeconds: 600,
  atomic: true,
  images: [
    ...["hcloudCSIDriver", "csiAttacher", "csiResizer", "csiProvisioner", "livenessProbe"].map(
      (name) => `controller.image.${name}`,
    ),
    ...["hcloudCSIDriver", "csiNodeDriverRegistrar", "livenessProbe"].map(
      (name) => `node.image.${name}`,
    ),
  ],
  storageClasses: {
    path: "storageClasses",
    provisioner: "csi.hetzner.cloud",
    defaultReclaimPolicy: "Delete",
  },
  defaults: {
    global: { enableProvidedByTopology: false },
    controller: {
      hcloudToken: { existingSecret: { name: "hcloud", key: "token" } },
      affinity: { nodeAffinity: preferNodes(providedBy, "cloud") },
    },
    node: {
      affinity: {
        nodeAffinity: avoidNodes({
          "instance.hetzner.cloud/is-root-server": "true",
          [providedBy]: "robot",
        }),
      },
      tolerations: [
        { effect: "NoExecute", operator: "Exists" },
        { effect: "NoSchedule", operator: "Exists" },
        { key: "CriticalAddonsOnly", operator: "Exists" },
      ],
    },
    storageClasses: [
      { name: "hcloud-volumes", defaultStorageClass: true, reclaimPolicy: "Delete" },
    ],
  },
  workloads: [
    {
      kind: "Deployment",
      name: "hcloud-csi-controller",
      placement: "vps",
      placementPaths: ["controller"],
      labels: { "app.kubernetes.io/component": "controller" },
      replicas: { path: "controller.replicaCount", default: 1, count: 1 },
      secret: {
        name: "controller.hcloudToken.existingSecret.name",
        key: "controller.hcloudToken.existingSecret.key",
      },
      containers: [
        {
          name: "hcloud-csi-driver",
          resources: "controller.resources.hcloudCSIDriver",
          size: size(10, 32, 96),
          ports: [9808],
        },
        csiSidecar("csi-attacher", "controller.resources.csiAttacher"),
        csiSidecar("csi-resizer", "controller.resources.csiResizer"),
        csiSidecar("csi-provisioner", "controller.resources.csiProvisioner"),
        csiSidecar("liveness-probe", "controller.resources.livenessProbe"),
      ],
    },
    {
      kind: "DaemonSet",
      name: "hcloud-csi-node",
      placement: "vps",
      placementPaths: ["node"],
      labels: { "app.kubernetes.io/component": "node" },
      hostNetwork: "node.hostNetwork",
      containers: [
        csiSidecar("csi-node-driver-registrar", "node.resources.csiNodeDriverRegistrar"),
        csiSidecar("liveness-probe", "node.resources.livenessProbe"),
        {
          name: "hcloud-csi-driver",
          resources: "node.resources.hcloudCSIDriver",
          size: size(10, 32, 96),
          ports: [9808],
          isPrivileged: true,
        },
      ],
    },
  ],
} as const satisfies InstalledChart;
