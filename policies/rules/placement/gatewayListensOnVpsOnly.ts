import { releaseOf } from "../../read/releases";
import { resourceRule } from "../../engine/rule";
import { isRecord, formatJson } from "../../../config/values";

/** Without a selector, every node listens, also those at home. */
export const gatewayListensOnVpsOnly = resourceRule(
  {
    name: "gateway-listens-on-vps-only",
    description: "The Gateway listens on VPS nodes only.",
    severity: "high",
    remediationSteps:
      "set `gatewayAPI.hostNetwork.enabled: true` and `gatewayAPI.hostNetwork.nodes.matchLabels: {hybrid.cluster/site: vps}` in Cilium's values.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const release = releaseOf(resource);
    if (release?.chartName !== "cilium" || release.value("gatewayAPI.enabled") !== true) return;
    const { subject } = release;
    if (release.value("gatewayAPI.hostNetwork.enabled") !== true) {
      report({ subject, actual: "the gateway has no node to listen on", expected: "VPS nodes" });
      return;
    }
    const labels = release.value("gatewayAPI.hostNetwork.nodes.matchLabels");
    if (isRecord(labels) && labels["hybrid.cluster/site"] === "vps") return;
    const actual = `the gateway listens on nodes with labels ${formatJson(labels)}`;
    report({ subject, actual, expected: "VPS nodes only" });
  },
);
