import type { JsonObject } from "../../../../../base/json";
import { type Cases, claimSpec, objectOf, running, workload } from "./objects";

const storageClass = (fields: JsonObject = {}) =>
  objectOf("StorageClass", {
    provisioner: "csi.hetzner.cloud",
    reclaimPolicy: "Retain",
    volumeBindingMode: "WaitForFirstConsumer",
    ...fields,
  });
const volume = (fields: JsonObject = {}) =>
  objectOf("PersistentVolume", {
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteMany"],
      nfs: { server: "nas", path: "/a" },
      ...fields,
    },
  });
const claim = (spec: JsonObject) => objectOf("PersistentVolumeClaim", { spec });
const statefulSet = (spec: JsonObject) => workload("StatefulSet", {}, { spec });
const claiming = (spec: JsonObject) =>
  statefulSet({ volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] });
const local = { storageClassName: "local-path" };
const galera = (spec: JsonObject = {}) =>
  objectOf("MariaDB", {
    spec: {
      galera: { enabled: true },
      replicas: 3,
      affinity: { antiAffinityEnabled: true },
      storage: local,
      ...spec,
    },
  });
const labelSelector = { matchLabels: { "app.kubernetes.io/name": "mariadb" } };
const apartBy = (topologyKey: string) => ({
  affinity: {
    antiAffinityEnabled: true,
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }],
    },
  },
});

export const storageCases: Readonly<Record<string, Cases>> = {
  "volumes-are-retained": {
    refused: [
      ["a class with the default", storageClass({ reclaimPolicy: null })],
      ["a volume", volume({ persistentVolumeReclaimPolicy: "Delete" })],
      [
        "a StatefulSet",
        statefulSet({ persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } }),
      ],
      [
        "a MariaDB",
        galera({ storage: { ...local, pvcRetentionPolicy: { whenDeleted: "Delete" } } }),
      ],
    ],
    accepted: [
      ["a class that retains", storageClass()],
      ["a volume with the default", volume()],
    ],
  },
  "storage-stays-on-one-site": {
    refused: [
      ["Longhorn", storageClass({ provisioner: "driver.longhorn.io" })],
      ["a volume before its pod", storageClass({ volumeBindingMode: null })],
    ],
    accepted: [
      ["NFS", storageClass({ provisioner: "nfs.csi.k8s.io", volumeBindingMode: "Immediate" })],
    ],
  },
  "proxmox-claims-have-one-writer": {
    refused: [
      ["a claim", claim(claimSpec("proxmox", "ReadWriteMany"))],
      ["a claim template", claiming(claimSpec("hcloud-volumes", "ReadOnlyMany"))],
    ],
    accepted: [
      ["one pod", claim(claimSpec("proxmox", "ReadWriteOncePod"))],
      ["a shared file system", claim(claimSpec("shared", "ReadWriteMany"))],
    ],
  },
  "local-path-is-for-replicated-data": {
    refused: [
      ["a claim", claim(claimSpec("local-path"))],
      ["a claim template", claiming(claimSpec("local-path"))],
      [
        "an ephemeral volume",
        running(
          {},
          {
            volumes: [
              {
                name: "data",
                ephemeral: { volumeClaimTemplate: { spec: claimSpec("local-path") } },
              },
            ],
          },
        ),
      ],
      ["a single MariaDB", objectOf("MariaDB", { spec: { storage: local } })],
    ],
    accepted: [["the class of a site", claiming(claimSpec("proxmox"))]],
  },
  "replicated-data-is-local": {
    refused: [
      ["Galera on volumes of Proxmox", galera({ storage: { storageClassName: "proxmox" } })],
    ],
    accepted: [
      [
        "a single MariaDB",
        objectOf("MariaDB", { spec: { storage: { storageClassName: "proxmox" } } }),
      ],
    ],
  },
  "quorum-members-are-odd": {
    refused: [
      ["two members", galera({ replicas: 2 })],
      ["one member", galera({ replicas: 1 })],
    ],
    accepted: [["three members", galera()]],
  },
  "quorum-members-are-kept-apart": {
    refused: [
      ["no anti-affinity", galera({ affinity: {} })],
      ["anti-affinity by another key", galera(apartBy("example.org/rack"))],
    ],
    accepted: [["anti-affinity of its own", galera(apartBy("kubernetes.io/hostname"))]],
  },
  "disruption-budgets-keep-quorum": {
    refused: [
      ["two of three", galera({ podDisruptionBudget: { maxUnavailable: 2 } })],
      ["half of three", galera({ podDisruptionBudget: { maxUnavailable: "50%" } })],
      ["one that stays", galera({ podDisruptionBudget: { minAvailable: 1 } })],
      ["five members with the default", galera({ replicas: 5 })],
    ],
    accepted: [
      ["one of five", galera({ replicas: 5, podDisruptionBudget: { maxUnavailable: 1 } })],
      ["half that stays", galera({ podDisruptionBudget: { minAvailable: "50%" } })],
    ],
  },
};
