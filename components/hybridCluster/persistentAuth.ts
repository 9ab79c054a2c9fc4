import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import * as talos from "@pulumiverse/talos";
import type { KeyNumbers } from "../../config/sections/keyNumbers";
import { guarded } from "../../config/problems/refusal";
import { programCredentials } from "../shared/certificates/credentials";
import type { DatabaseAccount, DnsCredentials } from "../galeraDns/credentials";
import { DerivedKeys } from "../shared/keys/derivedKeys";
import { provideLastingSecrets } from "../shared/keys/lastingSecrets";

export interface PersistentAuthArgs {
  /** Talos release that sets the format of new machine secrets. */
  readonly talosVersion: string;
  /** Certificate and key of the Sealed Secrets controller, in PEM. */
  readonly sealingCertificate: pulumi.Output<string>;
  readonly sealingPrivateKey: pulumi.Output<string>;
  /**
   * Number of Vault unseal keys. Increase it by one to create a new key. Old keys remain, because a
   * snapshot can only be unsealed with the key that was current at its creation.
   */
  readonly unsealKeyCount: number;
  /** As `hybrid:keyNumbers`. */
  readonly keyNumbers?: KeyNumbers;
}

type SealingKey = "sealingCertificate" | "sealingPrivateKey";

/**
 * The keys and passwords that must outlive the cluster. A recreated cluster needs them to accept its
 * old nodes, Sealed Secrets, Vault snapshots and databases. All of them are protected.
 */
export class PersistentAuth extends pulumi.ComponentResource implements DnsCredentials {
  /** Certificate authorities and tokens from which the machine configurations are generated. */
  public readonly machineSecrets: pulumi.Output<talos.types.output.machine.MachineSecrets>;
  /** Credentials of the program for the Talos API. */
  public readonly clientConfiguration: pulumi.Output<talos.types.output.machine.ClientConfiguration>;
  public readonly sealingCertificate: pulumi.Output<string>;
  public readonly sealingPrivateKey: pulumi.Output<string>;
  /** False in a cluster that was given none. */
  public readonly hasSealingKey: boolean;
  /** Unseal keys of Vault: 32 random bytes each, in base64. The last one is current. */
  public readonly unsealKeys: readonly [pulumi.Output<string>, ...pulumi.Output<string>[]];
  public readonly databasePasswords: Readonly<Record<DatabaseAccount, pulumi.Output<string>>>;
  /** Decrypts the repositories of `migrations/platform/oldRepositories.ts`. */
  public readonly appBackupPassword: pulumi.Output<string>;
  /** Grants write access to all DNS records. */
  public readonly dnsApiKey: pulumi.Output<string>;
  /** The source of `keys`: 32 random bytes in base64. It must never enter the cluster. */
  public readonly seed: pulumi.Output<string>;
  public readonly keys: DerivedKeys;

  public constructor(
    name: string,
    args: Omit<PersistentAuthArgs, SealingKey> & Readonly<Record<SealingKey, pulumi.Input<string>>>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const { talosVersion, sealingCertificate, sealingPrivateKey, unsealKeyCount } = args;
    super("hybrid:secrets:PersistentAuth", name, { talosVersion }, guarded(opts));
    const persistent = { parent: this, protect: true };

    const secrets = new talos.machine.Secrets(
      name,
      { talosVersion },
      // The version only sets the format at creation; a replacement would create a new cluster.
      // No `additionalSecretOutputs`: the provider already marks each key as secret, and the SDK cannot
      // read an output with nested marks.
      { ...persistent, ignoreChanges: ["talosVersion"] },
    );
    const unsealKey = (index: number): pulumi.Output<string> => {
      const suffix = index === 0 ? "" : `-${String(index + 1)}`;
      const { base64 } = new random.RandomBytes(
        `${name}-unseal-key${suffix}`,
        { length: 32 },
        persistent,
      );
      return pulumi.secret(base64);
    };
    const password = (suffix: string): pulumi.Output<string> => {
      const { result } = new random.RandomPassword(
        `${name}-${suffix}`,
        // URLs and option files contain the password unescaped.
        { length: 32, special: false },
        persistent,
      );
      return pulumi.secret(result);
    };

    this.machineSecrets = pulumi.secret(secrets.machineSecrets);
    // Not the provider's certificate, which expires after one year.
    this.clientConfiguration = this.machineSecrets.apply(({ certs }) =>
      programCredentials("talos", certs),
    );
    this.sealingCertificate = pulumi.secret(sealingCertificate);
    this.sealingPrivateKey = pulumi.secret(sealingPrivateKey);
    this.hasSealingKey = sealingCertificate !== "" && sealingPrivateKey !== "";
    this.unsealKeys = [
      unsealKey(0),
      ...Array.from({ length: unsealKeyCount - 1 }, (_, index) => unsealKey(index + 1)),
    ];
    this.databasePasswords = {
      root: password("database-root"),
      "pdns-writer": password("database-pdns-writer"),
      "pdns-reader": password("database-pdns-reader"),
    };
    this.dnsApiKey = password("dns-api-key");
    this.appBackupPassword = password("app-backups");
    const seed = new random.RandomBytes(`${name}-seed`, { length: 32 }, persistent);
    this.seed = pulumi.secret(seed.base64);
    this.keys = new DerivedKeys(this.seed, args.keyNumbers);
    provideLastingSecrets(name, this.keys, this);
    this.registerOutputs({});
  }
}
