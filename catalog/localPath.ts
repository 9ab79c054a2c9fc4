import { type InstalledChart, size } from "./chart";

/** Provisioner for directories on the disks of the nodes. */
export const localPath = {
  name: "local-path-provisioner",
  source: "0.0.37, ghcr.io/rancher/local-path-provisioner/charts",
  nextVersion: {
    needs: "The same provisioner name and directory: existing volumes refer to both.",
  },
  release: "local-path-provisioner",
  namespace: "local-path-storage",
  chart: "oci://ghcr.io/rancher/local-path-provisioner/charts/local-path-provisioner",
  version: "0.0.37",
  timeoutSeconds: 600,
  atomic: true,
  images: ["image", "helperImage"],
  storageClasses: {
    path: "storageClass",
    provisioner: "rancher.io/local-path",
    defaultReclaimPolicy: "Delete",
  },
  defaults: {
    storageClass: {
      name: "local-path",
      defaultClass: false,
      defaultVolumeType: "hostPath",
      reclaimPolicy: "Delete",
      volumeBindingMode: "WaitForFirstConsumer",
    },
    configmap: { name: "local-path-config" },
  },
  workloads: [
    {
      kind: "Deployment",
      name: "local-path-provisioner",
      placement: "vps",
      placementPaths: [""],
      // It has no leader election, so two replicas would both create each volume.
      replicas: { path: "replicaCount", default: 1, count: 1 },
      containers: [
        {
          name: "local-path-provisioner",
          resources: "resources",
          size: size(10, 32, 96),
          ports: [8080],
        },
        // Creates and deletes the directory of a volume.
        {
          name: "helper-pod",
          resources: "helperPod.resources",
          size: size(10, 16, 64),
          isTransient: true,
        },
      ],
    },
  ],
} as const satisfies InstalledChart;

/** A second release, for the volumes of applications on existing machines. */
export const machineVolumes = {
  ...localPath,
  release: "machine-volumes",
  workloads: [{ ...localPath.workloads[0], name: "machine-volumes" }],
} as const satisfies InstalledChart;
