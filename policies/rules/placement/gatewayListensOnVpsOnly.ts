import { siteLabelKey } from "../../../config/names/siteLabel";
import { type Release, releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import type { Report } from "../../engine/rule";
import { entrySetting } from "../../engine/siteSetting";
import { isRecord, formatJson } from "../../../base/values";

const isOnHosts = (cilium: Release): boolean =>
  cilium.value("gatewayAPI.hostNetwork.enabled") === true;

function checkAnnouncement(cilium: Release, report: Report): void {
  if (!isOnHosts(cilium) && cilium.value("l2announcements.enabled") === true) return;
  report({
    subject: cilium.subject,
    actual: "no node announces gateway.address",
    expected: "an L2 announcement",
    fix: "set `l2announcements.enabled: true` and `gatewayAPI.hostNetwork.enabled: false` in Cilium's values.",
  });
}

function checkListeningNodes(cilium: Release, entrySite: string, report: Report): void {
  const { subject } = cilium;
  const nodes = entrySite === "vps" ? "VPS nodes" : "home nodes";
  const fix = `set \`gatewayAPI.hostNetwork.enabled: true\` and \`gatewayAPI.hostNetwork.nodes.matchLabels: {hybrid.cluster/site: ${entrySite}}\` in Cilium's values.`;
  if (!isOnHosts(cilium)) {
    report({ subject, actual: "the gateway has no node to listen on", expected: nodes, fix });
    return;
  }
  const labels = cilium.value("gatewayAPI.hostNetwork.nodes.matchLabels");
  if (isRecord(labels) && labels[siteLabelKey] === entrySite) return;
  const actual = `the gateway listens on nodes with labels ${formatJson(labels)}`;
  report({ subject, actual, expected: `${nodes} only`, fix });
}

/** Without a selector, every node listens. An announced address needs the Service, which the host network replaces. */
export const gatewayListensOnVpsOnly = releaseRule(
  {
    name: "gateway-listens-on-vps-only",
    description:
      "The Gateway listens only on the ingress nodes, or on `gateway.address` if that is set.",
    severity: "high",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "set `gatewayAPI.hostNetwork.enabled: true` and `gatewayAPI.hostNetwork.nodes.matchLabels: {hybrid.cluster/site: <site>}` in Cilium's values.",
    thresholds: {
      entrySite: entrySetting,
      isAnnounced: {
        type: "boolean",
        default: false,
        description:
          "Whether the Gateway has an address of its own in the LAN. It follows `gateway.address`.",
      },
    },
  },
  (resource, { entrySite, isAnnounced }, report) => {
    const release = releaseOf(resource);
    if (release?.chartName !== "cilium") return;
    if (release.value("gatewayAPI.enabled") !== true) return;
    if (isAnnounced) checkAnnouncement(release, report);
    else checkListeningNodes(release, entrySite, report);
  },
);
