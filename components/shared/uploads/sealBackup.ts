import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { ageKey, ageKeyPair } from "../../../base/secrets/ageIdentity";
import type { DerivedKeys } from "../keys/derivedKeys";

/* Encryption of a backup that is one file. The cluster has only the public key. */

const secretKeyRef = { name: "backup-recipient", key: "recipient" } as const;

/** The variable of a container that has the public key of `createRecipient`. */
export const recipientVariable = { name: "AGE_RECIPIENT", valueFrom: { secretKeyRef } } as const;

/** That variable as a recipient of `sealScript`. */
export const derivedRecipient = `"$${recipientVariable.name}"`;

/** Encrypts `plainFile`. The result gets its final name, the current time and `suffix`, when it is complete. */
export const sealScript = (
  directory: string,
  recipients: readonly string[],
  plainFile: string,
  suffix: string,
): string => `
set -eu
umask 077
cd ${directory}
age --encrypt ${recipients.map((recipient) => `-r ${recipient}`).join(" ")} -o sealed.part ${plainFile}
rm ${plainFile}
mv sealed.part "$(date -u +%Y-%m-%dT%H-%M-%SZ)${suffix}"
`;

/** The age identity that follows from the seed, for the stack output `backupIdentity`. */
export const backupIdentity = (keys: DerivedKeys): pulumi.Output<string> =>
  keys.hex(...ageKey).apply((hex) => ageKeyPair(hex).identity);

/** Stores the public key of that identity in a namespace. */
export const createRecipient = (
  name: string,
  namespace: string,
  keys: DerivedKeys,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource =>
  new k8s.core.v1.Secret(
    `${name}-recipient`,
    {
      metadata: { name: secretKeyRef.name, namespace },
      stringData: {
        [secretKeyRef.key]: keys.hex(...ageKey).apply((hex) => ageKeyPair(hex).recipient),
      },
    },
    opts,
  );
