import { repositoryKey } from "../../../components/backup/key";
import { platformSecret } from "../../../components/backup/names";
import { statedValues } from "../../../components/keys/storedValues";
import { ageKey, ageKeyPair } from "../../../config/base/secrets/ageIdentity";
import { backupNamespace } from "../../../config/model/backups/server";
import { textAt } from "../../../config/base/json";
import { deriveKey } from "../../../config/base/secrets/derive";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import { seedIn } from "../../../config/deployed/state/seed";
import type { BucketContext } from "../loss/loss";
import { extended, type StackContext } from "../../stack/context";
import { outputsOf, type Resource } from "../../stack/state/resources";

type Keys = Pick<BucketContext, "identity" | "repositoryKeys">;

/** @param resources of the decrypted state */
export function bucketContextOf<Run extends Pick<StackContext, "settings">>(
  run: Run,
  resources: readonly Resource[],
): Omit<Run, keyof Keys> & Keys {
  const seed = seedIn(resources);
  const derived = (id: typeof ageKey | typeof repositoryKey): string | undefined =>
    seed &&
    deriveKey(seed, id[0], id[1], keyNumberOf(run.settings.keyNumbers, id[0], id[1])).toString(
      "hex",
    );
  const age = derived(ageKey);
  // The deployed Secret also has a password of the owner's own code. `hybrid destroy` leaves only the generated values.
  const stated = statedValues(
    Object.fromEntries(
      resources.map((resource) => [
        resource.urn,
        { type: resource.type, outputs: outputsOf(resource) },
      ]),
    ),
  );
  const deployed = (key: string): string | undefined =>
    stated({ namespace: backupNamespace, name: platformSecret.name, key });
  const generated = resources.find(
    ({ type, urn }) => type.startsWith("random:") && urn.endsWith("-app-backups"),
  );
  const repositoryKeys = {
    key: deployed(platformSecret.key) ?? derived(repositoryKey) ?? "",
    oldPassword:
      deployed(platformSecret.oldPassword) ?? textAt(generated && outputsOf(generated), "result"),
  };
  return extended(run, { identity: age && ageKeyPair(age).identity, repositoryKeys });
}
