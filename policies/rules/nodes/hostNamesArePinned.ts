import { machineRule } from "../../engine/machineRule";
import { nodeOf } from "../../read/ancestry";
import { toText } from "../../../config/base/values";

/** Without a fixed name, a node can register again under another name after an upgrade. */
export const hostNamesArePinned = machineRule(
  {
    name: "host-names-are-pinned",
    description: "Every node has a fixed host name.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      'add the document `kind: HostnameConfig` with `auto: "off"` and the node\'s name as `hostname`.',
    thresholds: {},
  },
  (_settings, resource) => {
    const name = toText(nodeOf(resource)?.["hostname"] ?? resource.name);
    return [
      {
        kind: "HostnameConfig",
        path: ["auto"],
        expected: "off",
        isRight: (value) => value === "off",
      },
      {
        kind: "HostnameConfig",
        path: ["hostname"],
        expected: name,
        isRight: (value) => value === name || value === resource.name,
      },
    ];
  },
);
