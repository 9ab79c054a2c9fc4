import type { Settings } from "../../config/sections/settings";
import { jobs } from "../../catalog/containers";
import { resourcesOf } from "../../catalog/values";
import { type Account, accounts, powerDnsDatabase } from "./galera/accounts";
import { schemaStatements } from "./galera/schema";
import {
  databaseClientLabel,
  dnsNamespace,
  galeraName,
  passwordKey,
  passwordSecret,
} from "./names";

/** An object of mariadb-operator. */
export interface DatabaseObject {
  readonly kind: "Database" | "User" | "Grant" | "SqlJob" | "PhysicalBackup";
  readonly name: string;
  readonly spec: Readonly<Record<string, unknown>>;
  /**
   * Condition that the deployment waits for. After a change it stays true until the operator reacts, so
   * the first name server may restart too early. It then retries, while the second one still answers.
   */
  readonly awaited?: "condition=Ready" | "condition=Complete";
}

const mariaDbRef = { name: galeraName, namespace: dnsNamespace };
const passwordSecretRef = (account: string): { readonly name: string; readonly key: string } => ({
  name: passwordSecret(account),
  key: passwordKey,
});

/** The PowerDNS database. Deleting the object keeps the database. */
export const database: DatabaseObject = {
  kind: "Database",
  name: powerDnsDatabase,
  awaited: "condition=Ready",
  spec: {
    mariaDbRef,
    name: powerDnsDatabase,
    characterSet: "latin1",
    collate: "latin1_swedish_ci",
    cleanupPolicy: "Skip",
  },
};

const user = ({ name, maxUserConnections }: Account): DatabaseObject => ({
  kind: "User",
  name,
  awaited: "condition=Ready",
  spec: {
    mariaDbRef,
    name,
    // Pods have no fixed addresses. A network policy limits the clients.
    host: "%",
    passwordSecretKeyRef: passwordSecretRef(name),
    maxUserConnections,
    cleanupPolicy: "Delete",
  },
});

const grant = ({ name, privileges, database: databaseName }: Account): DatabaseObject => ({
  kind: "Grant",
  name,
  awaited: "condition=Ready",
  spec: {
    mariaDbRef,
    privileges,
    database: databaseName,
    table: "*",
    username: name,
    host: "%",
    grantOption: false,
    cleanupPolicy: "Delete",
  },
});

/** Accounts of the name servers. */
export const users: readonly DatabaseObject[] = accounts.map(user);
/** Privileges of the accounts. Create them after `users`. */
export const grants: readonly DatabaseObject[] = accounts.map(grant);

/** Job that creates the missing tables of PowerDNS. */
export const schemaJob: DatabaseObject = {
  kind: "SqlJob",
  name: "pdns-schema",
  awaited: "condition=Complete",
  spec: {
    mariaDbRef,
    username: "root",
    passwordSecretKeyRef: passwordSecretRef("root"),
    database: powerDnsDatabase,
    sql: schemaStatements()
      .map((statement) => `${statement};\n`)
      .join(""),
    podMetadata: { labels: databaseClientLabel },
    resources: resourcesOf(jobs.databaseSchema),
  },
};

/** Secret with the access keys of the backup bucket. */
export const backupSecret = {
  name: "galera-backup",
  accessKeyId: "access-key-id",
  secretKey: "secret-access-key",
} as const;

/** Text of the stack output `backups.dns`: the backup target, or what is lost without backups. */
export function backupSummary({ backup, zones }: Settings["dns"]): string {
  if (backup !== undefined) {
    return `every '${backup.cron}' to ${backup.bucket} at ${backup.endpoint}, kept ${String(backup.retentionDays)} days`;
  }
  const signedZones = zones.filter(({ dnssec }) => dnssec).map(({ name }) => name);
  const lostKeys =
    signedZones.length === 0
      ? ""
      : `. The DNSSEC keys of ${signedZones.join(", ")} are lost with the database, and the parent zones need new DS records`;
  return `none: after a loss of the database, 'pulumi up' restores the zones and ExternalDNS the records of routes${lostKeys}`;
}
