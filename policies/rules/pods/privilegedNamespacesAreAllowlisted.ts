import { appOf, featureOf, isOfVaultWithCsi } from "../../read/ancestry";
import { eachObject } from "../../read/kubernetesObjects";
import { nameList } from "../../engine/nameList";
import { resourceRule } from "../../engine/rule";
import { formatJson, valueAt } from "../../../base/values";

const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Talos allows access to the node only in namespaces with this label. */
export const privilegedNamespacesAreAllowlisted = resourceRule(
  {
    name: "privileged-namespaces-are-allowlisted",
    description:
      "Privileged pods are allowed only in the namespaces of drivers, and of applications that request privileges.",
    severity: "high",
    remediationSteps: "remove the label.",
    thresholds: {
      namespaces: nameList(
        "Namespaces of the storage drivers and the GPU driver.",
        "csi-proxmox",
        "local-path-storage",
        "nvidia-device-plugin",
        "gpu-operator",
      ),
    },
  },
  (resource, { namespaces }, report) => {
    eachObject(resource, (manifest) => {
      if (manifest.kind !== "Namespace" || namespaces.includes(manifest.name)) return;
      if (featureOf(resource)?.privileges?.namespaces?.includes(manifest.name) === true) return;
      if (manifest.name === "vault" && isOfVaultWithCsi(resource)) return;
      const app = appOf(resource);
      if (app?.["isPrivileged"] === true && app["app"] === manifest.name) return;
      const { subject, object } = manifest;
      const level = valueAt(object, "metadata", "labels", enforceLabel);
      if (level === undefined || level === "baseline" || level === "restricted") return;
      report({
        subject,
        actual: `${enforceLabel} is ${formatJson(level)}`,
        expected: "baseline or restricted",
        allowedBy: { namespaces: [...namespaces, manifest.name] },
      });
    });
  },
);
