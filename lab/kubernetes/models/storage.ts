import { type Json, objectAt, objectsAt, templateText, textAt, valueAt } from "../../../base/json";
import { hetznerDriver, proxmoxDriver } from "../../../simulation/csiDrivers";
import type { ApiObject } from "../apiObject";
import { secretsStoreDefinitions } from "../definitions/secrets";
import type { ChartExtras } from "./model";

const isDefaultKey = "storageclass.kubernetes.io/is-default-class";

const csiDriver = (name: string, spec: Readonly<Record<string, Json>>): ApiObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "CSIDriver",
  metadata: { name },
  spec: { attachRequired: true, ...spec },
});

const storageClass = (
  name: string,
  provisioner: string,
  annotations: Readonly<Record<string, Json>>,
  rest: Readonly<Record<string, Json | undefined>>,
): ApiObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name, annotations },
  provisioner,
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
  ...(Object.fromEntries(
    Object.entries(rest).filter(([, value]) => value !== undefined),
  ) as Readonly<Record<string, Json>>),
});

const providedBy = { key: "instance.hetzner.cloud/provided-by", values: ["cloud"] };

export const hcloudCsi: ChartExtras = {
  objects: ({ values }) => [
    csiDriver(hetznerDriver, { fsGroupPolicy: "File" }),
    ...objectsAt(values, "storageClasses").map((entry) =>
      storageClass(
        textAt(entry, "name"),
        hetznerDriver,
        { [isDefaultKey]: templateText(entry["defaultStorageClass"]) },
        {
          reclaimPolicy: textAt(entry, "reclaimPolicy"),
          parameters: entry["extraParameters"],
          allowedTopologies:
            valueAt(values, "global", "enableProvidedByTopology") === true
              ? [{ matchLabelExpressions: [providedBy] }]
              : undefined,
        },
      ),
    ),
  ],
};

export const secretsStoreCsi: ChartExtras = {
  definitions: secretsStoreDefinitions,
  objects: ({ values }) => [
    csiDriver("secrets-store.csi.k8s.io", {
      attachRequired: false,
      volumeLifecycleModes: ["Ephemeral"],
      tokenRequests: objectsAt(values, "tokenRequests"),
    }),
  ],
};

export const proxmoxCsi: ChartExtras = {
  objects: ({ values }) => [
    // No pod is placed before a capacity is published.
    csiDriver(proxmoxDriver, { storageCapacity: true }),
    ...objectsAt(values, "storageClass").map((entry) =>
      storageClass(textAt(entry, "name"), proxmoxDriver, objectAt(entry, "annotations"), {
        reclaimPolicy: textAt(entry, "reclaimPolicy") || "Delete",
        allowedTopologies: entry["allowedTopologies"],
        parameters: {
          "csi.storage.k8s.io/fstype": textAt(entry, "fstype") || "ext4",
          storage: textAt(entry, "storage"),
        },
      }),
    ),
  ],
};

export const localPath: ChartExtras = {
  objects: ({ values, fullname, namespace }) => {
    const entry = objectAt(values, "storageClass");
    const nodePathMap = valueAt(values, "nodePathMap") ?? [];
    return [
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: textAt(values, "configmap", "name"), namespace },
        data: { "config.json": JSON.stringify({ nodePathMap }, null, 2) },
      },
      storageClass(
        textAt(entry, "name"),
        textAt(entry, "provisionerName") || `cluster.local/${fullname}`,
        {
          defaultVolumeType: textAt(entry, "defaultVolumeType"),
          [isDefaultKey]: templateText(entry["defaultClass"]),
        },
        {
          reclaimPolicy: textAt(entry, "reclaimPolicy"),
          allowedTopologies: entry["allowedTopologies"],
        },
      ),
    ];
  },
};
