import { resourceRule } from "../../engine/rule";
import { checkEach } from "../../engine/unknown";
import { nodeOf } from "../../read/ancestry";
import { machineOf } from "../../read/machines";
import { formatJson, toText } from "../../../base/values";

/** Without a fixed name, a node can register again under another name after an upgrade. */
export const hostNamesArePinned = resourceRule(
  {
    name: "host-names-are-pinned",
    description: "Every node has a fixed host name.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      'add the document `kind: HostnameConfig` with `auto: "off"` and the node\'s name as `hostname`.',
    thresholds: {},
  },
  (resource, _settings, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    const hostname = toText(nodeOf(resource)?.["hostname"] ?? resource.name);
    const fields = [
      { key: "auto", expected: "off", accepted: ["off"] },
      { key: "hostname", expected: hostname, accepted: [hostname, resource.name] },
    ];
    checkEach(fields, ({ key, expected, accepted }) => {
      const value = machine.setting("HostnameConfig", key);
      if (accepted.some((text) => text === value)) return;
      const actual = `HostnameConfig.${key} is ${formatJson(value)}`;
      report({ subject: machine.subject, actual, expected });
    });
  },
);
