import type { PulumiCli } from "../../../base/pulumi/cli";
import { type StateResource, unwrapSecrets } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";

export const isSeed = (urn: string): boolean =>
  urn.includes(`${resourceType.persistentAuth}$random:index/randomBytes:RandomBytes::`) &&
  urn.endsWith("-seed");

/** @param resources of a decrypted state */
export function seedIn(resources: readonly StateResource[]): string | undefined {
  const seed = unwrapSecrets(resources.find(({ urn }) => isSeed(urn))?.outputs?.["base64"]);
  return typeof seed === "string" ? seed : undefined;
}

/** The first argument of `deriveKey`; undefined until a deployment has created it. */
export const readSeed = async (pulumi: PulumiCli): Promise<string | undefined> =>
  seedIn((await pulumi.decryptedState()).deployment.resources);
