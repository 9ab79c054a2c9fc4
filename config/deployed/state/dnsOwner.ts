import { type DeployedOutputs, ownsRecordsByName } from "../../../migrations/state/dnsOwner";
import type { StateResource } from "../../base/pulumi/state";
import { deriveKey } from "../../base/secrets/derive";
import type { Settings } from "../../sections/settings";
import { seedIn } from "./seed";

/**
 * The default of `dns.provider.ownerId`. ExternalDNS deletes each record with its ID that no route has, so clusters that
 * share a zone need different IDs. The seed differs between stacks, and outlives a destruction and a restore. A move
 * inherits the seed, but needs another name.
 *
 * @param seed undefined before the deployment that creates it. The result then has a placeholder
 */
export function defaultOwnerId(
  clusterName: string,
  seed?: string,
  resources: readonly DeployedOutputs[] = [],
): string {
  if (ownsRecordsByName(clusterName, resources)) return clusterName;
  const suffix =
    seed === undefined ? "<generated>" : deriveKey(seed, "dns", "owner").toString("hex", 0, 6);
  return `${clusterName}-${suffix}`;
}

/** The owner ID of a deployed stack at its DNS provider. @param resources of its decrypted state */
export function deployedOwnerId(
  { cluster, dns }: Pick<Settings, "cluster" | "dns">,
  resources: readonly StateResource[],
): string {
  const seed = seedIn(resources);
  const byDefault =
    seed === undefined ? cluster.name : defaultOwnerId(cluster.name, seed, resources);
  return dns.provider?.ownerId ?? byDefault;
}
