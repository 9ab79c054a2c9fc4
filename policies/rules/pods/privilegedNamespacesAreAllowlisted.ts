import { appOf, featureOf, isOfVaultWithCsi } from "../../read/ancestry";
import { eachObject } from "../../read/kubernetesObjects";
import { nameList } from "../../engine/nameList";
import { resourceRule } from "../../engine/rule";
import { formatJson, valueAt } from "../../../config/base/values";

const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Talos allows access to the node only in namespaces with this label. */
export const privilegedNamespacesAreAllowlisted = resourceRule(
  {
    name: "privileged-namespaces-are-allowlisted",
    description:
      "Only the namespaces of drivers, name servers and applications that ask for it allow privileged pods.",
    severity: "high",
    remediationSteps: "remove the label.",
    thresholds: {
      namespaces: nameList(
        "Namespaces of the storage drivers, the name servers and the GPU driver.",
        "csi-proxmox",
        "local-path-storage",
        "dns",
        "nvidia-device-plugin",
        "gpu-operator",
      ),
    },
  },
  (resource, { namespaces }, report) => {
    eachObject(resource, (one) => {
      if (one.kind !== "Namespace" || namespaces.includes(one.name)) return;
      if (featureOf(resource)?.privileges?.namespaces?.includes(one.name) === true) return;
      if (one.name === "vault" && isOfVaultWithCsi(resource)) return;
      const app = appOf(resource);
      if (app?.["isPrivileged"] === true && app["app"] === one.name) return;
      const { subject, object } = one;
      const level = valueAt(object, "metadata", "labels", enforceLabel);
      if (level === undefined || level === "baseline" || level === "restricted") return;
      report({
        subject,
        actual: `${enforceLabel} is ${formatJson(level)}`,
        expected: "baseline or restricted",
        allowedBy: { namespaces: [...namespaces, one.name] },
      });
    });
  },
);
