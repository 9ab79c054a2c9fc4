import { apiEndpointNodes } from "../../../components/shared/certificates/administratorFiles";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { kubeconfigOf } from "../../../components/shared/certificates/kubeconfig";
import type { ExportedState } from "../../../base/pulumi/state";
import type { Settings } from "../../../config/sections/settings";
import { kubeconfigUser } from "../../../platform/features/login/kubernetes";
import type { LoginSettings } from "../../../platform/features/login/schema";
import { clusterFromState } from "./fromState";

export const loginFile = "kubeconfig-login";

/** A kubeconfig that logs in through the browser; undefined if the API servers accept no login. */
export function loginKubeconfig(
  stack: string,
  settings: Settings,
  state: ExportedState,
): string | undefined {
  const section = settings.features?.find(({ key }) => key === "login");
  const user = section && kubeconfigUser(section.own as LoginSettings, settings);
  if (user === undefined) return undefined;
  const { nodes, authorities } = clusterFromState(stack, allNodes(settings), state);
  // Its names differ from those of the administrator's kubeconfig, so KUBECONFIG can list both.
  const name = `${settings.cluster.name}-login`;
  const endpoints = apiEndpointNodes(settings.cluster, nodes);
  return kubeconfigOf(name, endpoints, authorities.k8s.cert, { name, user });
}
