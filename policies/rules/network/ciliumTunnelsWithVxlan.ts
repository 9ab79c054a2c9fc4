import { checkChartValues } from "../../engine/chartValues";
import { releaseRule } from "../../engine/releaseRule";

/** Native routing needs all nodes on one network. Packets between the sites are lost. */
export const ciliumTunnelsWithVxlan = releaseRule(
  {
    name: "cilium-tunnels-with-vxlan",
    description: "Cilium uses VXLAN tunnels and replaces kube-proxy.",
    severity: "critical",
    noAdmissionPolicy: "The API server gets Helm values only compressed in a Secret.",
    remediationSteps:
      "set `routingMode: tunnel`, `tunnelProtocol: vxlan` and `kubeProxyReplacement: true`, and remove `autoDirectNodeRoutes`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    checkChartValues(resource, "cilium", report, [
      { path: "routingMode", expected: "tunnel", isRight: (value) => value === "tunnel" },
      { path: "tunnelProtocol", expected: "vxlan", isRight: (value) => value === "vxlan" },
      { path: "autoDirectNodeRoutes", expected: "false", isRight: (value) => value !== true },
      {
        path: "kubeProxyReplacement",
        expected: "true",
        isRight: (value) => String(value) === "true",
      },
    ]);
  },
);
