import { serviceAddress } from "../../base/cidr";
import { dnsDirectoryPattern } from "../../migrations/backups/dnsDirectories";

/*
 * Names, labels and ports that several DNS components share. Never change them: objects with these names
 * hold data, and network policies select pods by these labels.
 */

/** Namespace of the database, the name servers, powerdns-operator and ExternalDNS. */
export const dnsNamespace = "dns";
/**
 * Name of the MariaDB object and prefix of the objects that mariadb-operator creates. No Helm release may
 * have this name, because `galeraLabels` would match its pods.
 */
export const galeraName = "galera";
/** Labels of the Galera pods only. The operator's anti-affinity selects by them. */
export const galeraLabels = {
  "app.kubernetes.io/name": "mariadb",
  "app.kubernetes.io/instance": galeraName,
} as const;
/** The operator's Service for the Galera node that receives writes. */
export const galeraPrimary = `${galeraName}-primary`;
/** Service for the Galera pod on the client's own Kubernetes node. */
export const galeraLocal = `${galeraName}-local`;
/** Label of pods that may connect to the database. */
export const databaseClientLabel = { "hybrid.cluster/database-client": "true" } as const;

/** The CronJob of the database's backups. */
export const dnsBackupJob = `${galeraName}-backup`;
/** Follows the time in the name of a backup. */
export const dumpSuffix = ".sql.gz.age";
/** A filter of rclone. */
export const dnsBackupPattern = `{*${dumpSuffix},${dnsDirectoryPattern}}`;

/** Secret with the API key of PowerDNS. powerdns-operator loads all its keys as environment variables. */
export const apiKeySecret = { name: "pdns-api-key", key: "PDNS_API_KEY" } as const;
export const passwordKey = "password";
/** Name of the Secret with the password of a database account. */
export const passwordSecret = (account: string): string => `${galeraName}-${account}`;

/** `api` serves the HTTP API and writes records. `server` answers DNS queries from the internet. */
export type NameServerRole = "api" | "server";
/** Labels of the PowerDNS pods with a role. */
export const pdnsLabels = (role: NameServerRole): Record<string, string> => ({
  "app.kubernetes.io/name": "pdns",
  "app.kubernetes.io/component": role,
});
export const apiName = "pdns-api";
export const apiPort = 8081;
/** DNS port inside the pod. Its Service has port 53. */
export const dnsPort = 5353;
export const apiUrl = `http://${apiName}.${dnsNamespace}.svc.cluster.local:${String(apiPort)}`;

/** Index in the part of the service network that Kubernetes reserves for static addresses. */
const galeraLocalIndex = 11;

/**
 * Address of the `galeraLocal` Service. It is static, so name servers need no DNS to reach their
 * database, and the program can render their configuration without a cluster.
 */
export const galeraLocalAddress = (serviceCidr: string): string =>
  serviceAddress(serviceCidr, galeraLocalIndex);
