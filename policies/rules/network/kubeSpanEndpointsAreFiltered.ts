import { machineOf } from "../../read/machines";
import { resourceRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, toStrings } from "../../../base/values";

/**
 * Nodes try all addresses of a peer. Addresses of pods and services lead through the tunnel itself,
 * which then fails again and again.
 */
export const kubeSpanEndpointsAreFiltered = resourceRule(
  {
    name: "kube-span-endpoints-are-filtered",
    description: "KubeSpan announces no addresses of pods, services or link-local networks.",
    severity: "high",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      'exclude the subnets in `filters.endpoints` of KubeSpanConfig, as "!10.244.0.0/16", and set `advertiseKubernetesNetworks: false`.',
    thresholds: {},
  },
  (resource, _settings, report) => {
    const machine = machineOf(resource);
    if (machine === undefined) return;
    const { subject, setting } = machine;
    collectUnknowns([
      () => {
        const network = ["cluster", "network"] as const;
        const subnets = ["podSubnets", "serviceSubnets"].flatMap((key) =>
          toStrings(setting(undefined, ...network, key)),
        );
        const filters = toStrings(setting("KubeSpanConfig", "filters", "endpoints"));
        const missing = [...subnets, "169.254.0.0/16"].filter(
          (subnet) => !filters.includes(`!${subnet}`),
        );
        if (missing.length === 0) return;
        const actual = `announces addresses of ${missing.join(", ")}`;
        report({ subject, actual, expected: "each excluded in filters.endpoints" });
      },
      () => {
        const key = "advertiseKubernetesNetworks";
        const value = setting("KubeSpanConfig", key);
        if (value === false) return;
        report({ subject, actual: `${key} is ${formatJson(value)}`, expected: "false" });
      },
    ]);
  },
);
