import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAtPath } from "../../../base/values";

const secretsIn = (resources: readonly StateResource[]): StateResource | undefined =>
  resources.find(({ type }) => type === resourceType.machineSecrets);

export const hasMachineSecrets = ({ deployment }: ExportedState): boolean =>
  secretsIn(deployment.resources) !== undefined;

/** The client credentials for the Talos API in the state. The key is encrypted. */
export const clientConfiguration = (resources: readonly StateResource[]): unknown =>
  secretsIn(resources)?.outputs?.["clientConfiguration"];

/** The certificate of the Kubernetes authority in PEM; undefined if the state has no machine secrets. */
export function kubernetesAuthority(resources: readonly StateResource[]): string | undefined {
  const path = ["machineSecrets", "certs", "k8s", "cert"];
  const base64 = valueAtPath(secretsIn(resources)?.outputs, path);
  return typeof base64 === "string" ? Buffer.from(base64, "base64").toString() : undefined;
}

/** URN and ID of the Talos provider that manages the machine secrets. */
export const talosProvider = (resources: readonly StateResource[]): string | undefined =>
  secretsIn(resources)?.provider;
