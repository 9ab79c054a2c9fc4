import { type Json, textAt } from "../../config/base/json";
import { type StateResource, unwrapSecrets } from "../../config/base/pulumi/state";
import type { Change } from "../../config/problems/fix";
import type { Settings } from "../../config/sections/settings";

/* Up to 0.8.0, the default of `dns.provider.ownerId` was the name of the cluster. */

export type DeployedOutputs = Pick<StateResource, "urn" | "outputs">;

/** Whether the records at the DNS provider have the name of the cluster as their owner ID. @param resources decrypted */
export const ownsRecordsByName = (name: string, resources: readonly DeployedOutputs[]): boolean =>
  resources.some(
    ({ urn, outputs }) =>
      urn.includes("hybrid:dns:ProviderDns$kubernetes:helm.sh/v3:Release::") &&
      textAt(unwrapSecrets(outputs) as Json, "values", "txtOwnerId") === name,
  );

/** The edit of the stack file that keeps such an ID when the state loses the release of ExternalDNS. */
export function keptOwnerId(
  { cluster, dns: { provider } }: Pick<Settings, "cluster" | "dns">,
  resources: readonly DeployedOutputs[],
): readonly Change[] {
  const isDefault = provider !== undefined && provider.ownerId === undefined;
  return isDefault && ownsRecordsByName(cluster.name, resources)
    ? [{ path: "dns.provider.ownerId", value: cluster.name }]
    : [];
}
