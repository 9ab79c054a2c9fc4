import * as pulumi from "@pulumi/pulumi";
import { Vault } from "../../../components/vault";
import type { VaultSecretKey } from "../../../config/names/coreSecrets";
import { machineSecrets } from "../../support/machineSecrets";
import { type Recorded, record } from "../../support/record";
import { type Overrides, type SettingsInput, settings } from "../../support/settings";
import { standInCluster } from "../standInCluster";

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
  const unsealKey = (number: number): pulumi.Output<string> =>
    pulumi.secret(`confidential-key-${String(number)}`);
  return record((opts) => {
    const later = { length: stack.vault.unseal.keyNumber - 1 };
    const auth = {
      unsealKeys: [unsealKey(1), ...Array.from(later, (_, index) => unsealKey(index + 2))] as const,
      sealingCertificate: pulumi.secret("confidential-certificate"),
      sealingPrivateKey: pulumi.secret("confidential-private-key"),
      hasSealingKey: true,
      machineSecrets: pulumi.secret(machineSecrets()),
    };
    const cluster = standInCluster({ settings: stack, auth, secrets: secretValues }, opts);
    return new Vault("vault", { cluster }, opts);
  });
}
