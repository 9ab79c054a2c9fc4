import { chartNameOf, chartsByName } from "../../../catalog";
import { objectAt, templateText, valueAt } from "../../../base/json";
import { runtimeClassName } from "../../../components/gpuInference/gpuChartValues";
import type { ApiObject } from "../apiObject";
import { certManagerDefinitions } from "../definitions/certManager";
import { mariaDbDefinitions } from "../definitions/mariaDb";
import { powerDnsDefinitions } from "../definitions/powerDns";
import { externalSecretsDefinitions, sealedSecretsDefinitions } from "../definitions/secrets";
import { cilium } from "./cilium";
import { featureChartModel } from "./features";
import type { ChartExtras, ChartModel } from "./model";
import { hcloudCsi, localPath, proxmoxCsi, secretsStoreCsi } from "./storage";
import { vaultCharts } from "./vault";

const annotated = (
  definitions: readonly ApiObject[],
  annotations: NonNullable<ApiObject["metadata"]["annotations"]>,
): readonly ApiObject[] =>
  definitions.map((definition) => ({
    ...definition,
    metadata: { ...definition.metadata, annotations },
  }));

/** By chart, what the lab needs besides the workloads of the catalogue. */
const extras: Readonly<Record<string, ChartExtras>> = {
  cilium,
  ...vaultCharts,
  "hcloud-csi": hcloudCsi,
  "proxmox-csi-plugin": proxmoxCsi,
  "local-path-provisioner": localPath,
  "cert-manager": {
    objects: ({ values }) => {
      if (valueAt(values, "crds", "enabled") !== true) return [];
      const isKept = valueAt(values, "crds", "keep") !== false;
      return annotated(certManagerDefinitions, isKept ? { "helm.sh/resource-policy": "keep" } : {});
    },
  },
  "mariadb-operator-crds": { objects: () => mariaDbDefinitions },
  "powerdns-operator": { definitions: powerDnsDefinitions },
  "external-dns": {
    objects: ({ values }) => {
      // As the chart's schema: from 1.22 on there is no default.
      if (["create-only", "sync", "upsert-only"].includes(templateText(values["policy"])))
        return [];
      throw new Error("policy: expected create-only, sync or upsert-only, got none of them");
    },
  },
  "external-secrets": {
    objects: ({ values }) =>
      annotated(externalSecretsDefinitions, objectAt(values, "crds", "annotations")),
  },
  "sealed-secrets": { definitions: sealedSecretsDefinitions },
  "secrets-store-csi-driver": secretsStoreCsi,
  "gpu-operator": {
    // The operator creates it when it starts.
    definitions: [
      {
        apiVersion: "node.k8s.io/v1",
        kind: "RuntimeClass",
        metadata: { name: runtimeClassName },
        handler: runtimeClassName,
      },
    ],
  },
};

/** The model of a chart; undefined for one that neither a feature nor the catalogue has. */
export function chartModel(reference: string): ChartModel | undefined {
  const name = chartNameOf(reference);
  const ofFeature = featureChartModel(name);
  if (ofFeature !== undefined) return ofFeature;
  const entry = chartsByName.get(name);
  if (entry === undefined) return undefined;
  return { entry, extras: extras[entry.name] ?? {} };
}
