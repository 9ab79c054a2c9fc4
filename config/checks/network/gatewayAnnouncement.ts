import { pathFinding } from "../../problems/finding";
import { editFix, removalFix } from "../../problems/fix";
import { topologyOf } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import { toStrings, valueAt } from "../../../base/values";
import type { Check } from "../common/check";

const option = "gateway-api-service-externaltrafficpolicy";
const variable = "CILIUM_GATEWAY_API_SERVICE_EXTERNALTRAFFICPOLICY";

const message =
  'expected the traffic policy "Cluster" beside hybrid:gateway.address, got "Local"; no node would announce the address. Applications get the address of the client in X-Forwarded-For without it';

/**
 * With the policy `Local`, only a node with an endpoint of a Service announces its address. The Gateway's Service
 * has one dummy endpoint, on no node. Cilium's operator reads the option from its ConfigMap, arguments and variables.
 */
export const gatewayAnnouncement: Check = (settings) => {
  if (topologyOf(settings).entry.mode !== "l2") return [];
  const valueOf = (key: string): unknown =>
    valueAt(settings.helmValues, "cilium", ...key.split("."));
  const problems = ["gatewayAPI.externalTrafficPolicy", `extraConfig.${option}`]
    .filter((key) => valueOf(key) === "Local")
    .map((key) => `helmValues.cilium.${key}`)
    .map((path): Problem => ({ path, message, ...removalFix(path) }));
  const refuseEntry = (list: string, entry: string): void => {
    const path = `helmValues.cilium.${list}`;
    problems.push({
      path,
      message,
      ...editFix(`remove ${entry} and its value from hybrid:${path}`),
    });
  };
  // The value can be the next argument.
  if (toStrings(valueOf("operator.extraArgs")).join("=").includes(`--${option}=Local`)) {
    refuseEntry("operator.extraArgs", `--${option}`);
  }
  const isLocal = (entry: unknown): boolean =>
    valueAt(entry, "name") === variable && valueAt(entry, "value") === "Local";
  if ([valueOf("operator.extraEnv")].flat().some(isLocal))
    refuseEntry("operator.extraEnv", variable);
  return problems.map((problem) => ({
    ...problem,
    finding: pathFinding("gateway-address-is-announced", problem.path),
  }));
};
