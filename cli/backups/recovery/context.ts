import { repositoryKey } from "../../../platform/backups/components/key";
import { platformSecret } from "../../../platform/backups/components/names";
import { statedValues } from "../../../components/shared/keys/storedValues";
import { ageKey, ageKeyPair } from "../../../base/secrets/ageIdentity";
import { archiveKey, archiveKeySecret } from "../../../platform/backups/model/archive";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { deriveKey } from "../../../base/secrets/derive";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import { seedIn } from "../../../config/deployed/state/seed";
import { oldPasswordIn } from "../../../migrations/platform/oldRepositories";
import type { BucketContext } from "../loss/loss";
import { extended, type StackContext } from "../../stack/context";
import { outputsOf, type Resource } from "../../stack/state/resources";

type Keys = Pick<BucketContext, "identity" | "repositoryKeys" | "archiveKey">;

/** @param resources of the decrypted state */
export function bucketContextOf<Run extends Pick<StackContext, "settings">>(
  run: Run,
  resources: readonly Resource[],
): Omit<Run, keyof Keys> & Keys {
  const seed = seedIn(resources);
  const derived = (id: readonly [string, string]): string | undefined =>
    seed &&
    deriveKey(seed, id[0], id[1], keyNumberOf(run.settings.keyNumbers, id[0], id[1])).toString(
      "hex",
    );
  const age = derived(ageKey);
  // The deployed Secret also has a key of the owner's own code. `hybrid destroy` leaves only the seed.
  const withOutputs = resources.map((resource) => ({
    urn: resource.urn,
    type: resource.type,
    outputs: outputsOf(resource),
  }));
  const stated = statedValues(
    Object.fromEntries(withOutputs.map(({ urn, ...resource }) => [urn, resource])),
  );
  const deployed = (key: string): string | undefined =>
    stated({ namespace: backupNamespace, name: platformSecret.name, key });
  const repositoryKeys = {
    key: deployed(platformSecret.key) ?? derived(repositoryKey) ?? "",
    oldPassword: oldPasswordIn(withOutputs, deployed),
  };
  return extended(run, {
    identity: age && ageKeyPair(age).identity,
    repositoryKeys,
    archiveKey: stated(archiveKeySecret) ?? derived(archiveKey),
  });
}
