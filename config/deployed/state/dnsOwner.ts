import { type Json, textAt } from "../../../base/json";
import { type StateResource, unwrapSecrets } from "../../../base/pulumi/state";
import { deriveKey } from "../../../base/secrets/derive";
import type { Change } from "../../problems/fix";
import type { Settings } from "../../sections/settings";
import { seedIn } from "./seed";

type DeployedOutputs = Pick<StateResource, "urn" | "outputs">;

/** The ID of the deployed ExternalDNS, if it is the name of the cluster, or was generated from it. @param resources decrypted */
const ownIdIn = (clusterName: string, resources: readonly DeployedOutputs[]): string | undefined =>
  resources
    .filter(({ urn }) => urn.includes("hybrid:dns:ProviderDns$kubernetes:helm.sh/v3:Release::"))
    .map(({ outputs }) => textAt(unwrapSecrets(outputs) as Json, "values", "txtOwnerId"))
    .find((id) => id === clusterName || id.replace(/-[0-9a-f]{12}$/, "") === clusterName);

/**
 * The default of `dns.provider.ownerId`. ExternalDNS deletes each record with its ID that no route has, so clusters that
 * share a zone need different IDs. The seed differs between stacks, and outlives a destruction and a restore. A move
 * inherits the seed, but needs another name. A deployed ID stays, also with a new seed.
 *
 * @param seed undefined before the deployment that creates it. The result then has a placeholder
 */
export function defaultOwnerId(
  clusterName: string,
  seed?: string,
  resources: readonly DeployedOutputs[] = [],
): string {
  const suffix =
    seed === undefined ? "<generated>" : deriveKey(seed, "dns", "owner").toString("hex", 0, 6);
  return ownIdIn(clusterName, resources) ?? `${clusterName}-${suffix}`;
}

/** The owner ID of a deployed stack at its DNS provider. @param resources of its decrypted state */
export function deployedOwnerId(
  { cluster: { name }, dns }: Pick<Settings, "cluster" | "dns">,
  resources: readonly StateResource[],
): string {
  const seed = seedIn(resources);
  const withoutRelease = seed === undefined ? name : defaultOwnerId(name, seed);
  return dns.provider?.ownerId ?? ownIdIn(name, resources) ?? withoutRelease;
}

/** The edit of the stack file that keeps an ID which the seed does not give, when the state loses the release of ExternalDNS. */
export function keptOwnerId(
  { cluster: { name }, dns: { provider } }: Pick<Settings, "cluster" | "dns">,
  resources: readonly StateResource[],
): readonly Change[] {
  if (provider === undefined || provider.ownerId !== undefined) return [];
  const value = ownIdIn(name, resources);
  const isDerived = value === defaultOwnerId(name, seedIn(resources));
  return value === undefined || isDerived ? [] : [{ path: "dns.provider.ownerId", value }];
}
