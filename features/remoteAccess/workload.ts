import type { PlannedObject } from "../../config/features/plan";
import { kubernetesObject, type PodSpec } from "../../config/kubernetes/object";
import type { Site } from "../../config/schema";
import { onSite } from "../../config/siteLabel";
import { namespace } from "./schema";

export const labelsOf = (name: string): Record<string, string> => ({
  "app.kubernetes.io/name": name,
});

export const deployment = (
  name: string,
  site: Site,
  pod: PodSpec,
  annotations: Readonly<Record<string, string>>,
): PlannedObject =>
  kubernetesObject({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace, annotations },
    spec: {
      replicas: 1,
      selector: { matchLabels: labelsOf(name) },
      template: {
        metadata: { labels: labelsOf(name) },
        spec: {
          nodeSelector: onSite(site),
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          // The former pod still admits a removed device.
          terminationGracePeriodSeconds: 1,
          securityContext: {
            runAsUser: 65_532,
            runAsGroup: 65_532,
            seccompProfile: { type: "RuntimeDefault" },
          },
          ...pod,
        },
      },
    },
  });
