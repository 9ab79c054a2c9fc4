import * as pulumi from "@pulumi/pulumi";
import { Vault } from "../../../components/vault";
import type { VaultSecretKey } from "../../../config/base/secrets/coreSecrets";
import { requiredSecrets } from "../../../config/model/cluster/neededSecrets";
import { type Recorded, record } from "../../support/record";
import { type Overrides, type SettingsInput, settings } from "../../support/settings";
import { Earlier } from "../platform/recordings";

export type VaultInput = Overrides<NonNullable<SettingsInput["vault"]>>;

/**
 * Resources of Vault for the prod stack with the given overrides.
 *
 * @param secretValues replaces default secret values, which all contain "confidential"
 */
export function recordVault(
  vault: VaultInput = {},
  secretValues: Readonly<Partial<Record<VaultSecretKey, string | undefined>>> = {},
): Promise<Recorded[]> {
  const stack = settings({ vault });
  const required = requiredSecrets(stack);
  const { unseal } = stack.vault;
  const keys = unseal.keyNumber;
  return record(
    (opts) =>
      new Vault(
        "vault",
        {
          settings: stack,
          auth: {
            unsealKeys: Array.from({ length: keys }, (_, index) =>
              pulumi.secret(`confidential-key-${String(index + 1)}`),
            ),
            sealingCertificate: pulumi.secret("confidential-certificate"),
            sealingPrivateKey: pulumi.secret("confidential-private-key"),
          },
          secrets: Object.fromEntries(
            required.vault.map((key) => [
              key,
              pulumi.secret(secretValues[key] ?? `confidential-${key}`),
            ]),
          ),
          ...(required.backup && {
            backupKeys: {
              backupAccessKeyId: pulumi.secret("confidential-id"),
              backupSecretKey: pulumi.secret("confidential-secret"),
            },
          }),
          dependsOn: [new Earlier(opts)],
        },
        opts,
      ),
  );
}
