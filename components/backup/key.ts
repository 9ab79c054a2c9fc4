import type * as pulumi from "@pulumi/pulumi";
import type { DerivedKeys } from "../keys/derivedKeys";

export const repositoryKey = ["backup", "repositories"] as const;

/* An `index.ts` of 0.2.0 gives its applications only `appBackupPassword` of `PersistentAuth`, and no seed. */

const byPassword = new WeakMap<pulumi.Output<string>, DerivedKeys>();

export function linkToSeed(appBackupPassword: pulumi.Output<string>, keys: DerivedKeys): void {
  byPassword.set(appBackupPassword, keys);
}

/** The key from which the credentials of all repositories follow. A password of the owner's own is that key itself. */
export const repositoryKeyOf = (appBackupPassword: pulumi.Output<string>): pulumi.Output<string> =>
  byPassword.get(appBackupPassword)?.hex(...repositoryKey) ?? appBackupPassword;
