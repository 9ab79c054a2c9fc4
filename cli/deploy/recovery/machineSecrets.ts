import type { StateResource } from "../../../config/pulumi/state";
import { resourceType } from "../../../config/resourceTypes";
import { valueAtPath } from "../../../config/values";

type Fields = Readonly<Record<string, unknown>>;

const secretsOutputs = (resources: readonly StateResource[]): Fields | undefined =>
  resources.find(({ type }) => type === resourceType.machineSecrets)?.outputs;

/** The client credentials for the Talos API in the state. The key is encrypted. */
export const clientConfiguration = (resources: readonly StateResource[]): unknown =>
  secretsOutputs(resources)?.["clientConfiguration"];

/** The certificate of the Kubernetes authority in PEM; undefined if the state has no machine secrets. */
export function kubernetesAuthority(resources: readonly StateResource[]): string | undefined {
  const path = ["machineSecrets", "certs", "k8s", "cert"];
  const base64 = valueAtPath(secretsOutputs(resources), path);
  return typeof base64 === "string" ? Buffer.from(base64, "base64").toString() : undefined;
}

/** URN and ID of the Talos provider that manages the machine secrets. */
export const talosProvider = (resources: readonly StateResource[]): string | undefined =>
  resources.find(({ type }) => type === resourceType.machineSecrets)?.provider;
