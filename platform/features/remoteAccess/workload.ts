import {
  deploymentObject,
  type PlannedObject,
  type PodSpec,
} from "../../../base/kubernetes/object";
import type { Site } from "../../../config/sections/settings";
import { onSite } from "../../../config/names/siteLabel";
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
  deploymentObject(
    { name, namespace, annotations },
    labelsOf(name),
    {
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
    { replicas: 1 },
  );
