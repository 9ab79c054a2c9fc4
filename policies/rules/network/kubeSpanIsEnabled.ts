import { machineDocuments, ofKind, settingAt } from "../../read/machineDocuments";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../base/values";

const serviceSwitch = ["cluster", "discovery", "registries", "service", "disabled"] as const;

/**
 * Without KubeSpan, a node sends its traffic to the other site unencrypted or not at all. Without
 * discovery, it finds no other node.
 */
export const kubeSpanIsEnabled = resourceRule(
  {
    name: "kube-span-is-enabled",
    description: "KubeSpan and discovery are enabled on every node.",
    severity: "critical",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "set `enabled: true` in `KubeSpanConfig` and in `cluster.discovery`, and remove `disabled` of the service registry.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    if (resource.type !== resourceType.configurationApply) return;
    const subject = `node '${resource.name}'`;
    const { documents, unreadable, requireAll } = machineDocuments(resource);
    const wanted = [
      {
        what: "KubeSpanConfig.enabled",
        actual: settingAt(ofKind(documents, "KubeSpanConfig"), "enabled"),
      },
      {
        what: "cluster.discovery.enabled",
        actual: settingAt(ofKind(documents, undefined), "cluster", "discovery", "enabled"),
      },
    ];
    for (const patch of unreadable) {
      report({ subject, actual: `${patch} is no YAML document`, expected: "a YAML map" });
    }
    const isServiceOff = settingAt(ofKind(documents, undefined), ...serviceSwitch) ?? false;
    if (isServiceOff !== false) {
      const actual = `${serviceSwitch.join(".")} is ${formatJson(isServiceOff)}`;
      report({ subject, actual, expected: "false" });
    }
    collectUnknowns([
      ...wanted.map(({ what, actual }) => () => {
        if (actual === true) return;
        // An unknown patch may contain it.
        if (actual === undefined) requireAll();
        report({ subject, actual: `${what} is ${formatJson(actual)}`, expected: "true" });
      }),
      requireAll,
    ]);
  },
);
