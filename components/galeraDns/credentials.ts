import type * as pulumi from "@pulumi/pulumi";
import type { DerivedKeys } from "../shared/keys/derivedKeys";

/** Accounts of the DNS database. */
export const databaseAccounts = ["root", "pdns-writer", "pdns-reader"] as const;
export type DatabaseAccount = (typeof databaseAccounts)[number];

/** Passwords and API key that the DNS components authenticate with. */
export interface DnsCredentials {
  readonly databasePasswords: Readonly<Record<DatabaseAccount, pulumi.Output<string>>>;
  readonly dnsApiKey: pulumi.Output<string>;
  /** One of them encrypts the backups. */
  readonly keys: DerivedKeys;
}
