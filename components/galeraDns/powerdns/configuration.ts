import { accounts, powerDnsDatabase } from "../galera/accounts";
import type { NameServerRole } from "../names";
import { isAtLeast, type Version } from "../version";

export interface PowerDnsSettings {
  readonly role: NameServerRole;
  /** Release of PowerDNS, such as 5.0.7. */
  readonly version: Version;
  /** Use an IP address for the role `server`, so that it does not depend on DNS. */
  readonly databaseHost: string;
  readonly databaseName?: string;
  /** Address and port for DNS queries inside the pod. */
  readonly listenAddress: string;
  readonly listenPort: number;
  /** Whether to serve the signatures of signed zones. */
  readonly dnssec: boolean;
  /** Address and port of the web server inside the pod. Both roles serve metrics, `api` also the API. */
  readonly webserverAddress: string;
  readonly webserverPort: number;
  /** Networks of the web server's clients: the pod network, and loopback. */
  readonly webserverAllowFrom: readonly string[];
  /** Mount path of the Secret with the file `secretFileName`. */
  readonly secretDirectory: string;
  /** Writable directory for the control socket. */
  readonly socketDirectory: string;
  /** SOA record of zones that are created without one. */
  readonly defaultSoa: { readonly nameServer: string; readonly hostmaster: string };
}

type Options = Readonly<Record<string, string | number | boolean>>;

/** Name of the file in the mounted Secret. PowerDNS only includes files that end in `.conf`. */
export const secretFileName = "secret.conf";

/**
 * With serial 0, PowerDNS sets the serial. Refresh, retry and expiry have no effect, because there are no
 * secondaries.
 */
const soaContent = ({ nameServer, hostmaster }: PowerDnsSettings["defaultSoa"]): string =>
  `${nameServer} ${hostmaster} 0 10800 3600 604800 300`;

/**
 * Cache times of the role `server`. A change is visible after this time, which delays DNS-01 challenges.
 * When the database is down, cached answers are served for this time.
 */
export const cacheSeconds = {
  /** Complete responses. */
  packet: 10,
  /** Records from the database. */
  query: 10,
  /** Names without records. Short, because challenge records are often queried before they exist. */
  negative: 5,
  /** The list of zones. Must not be 0: every query for an unknown zone would reach the database. */
  zones: 30,
} as const;

const roleOptions = ({ role, defaultSoa }: PowerDnsSettings): Options => {
  if (role === "api") {
    return {
      api: true,
      "default-soa-content": soaContent(defaultSoa),
      "default-api-rectify": true,
      // No caches, so API clients read their own writes.
      "cache-ttl": 0,
      "query-cache-ttl": 0,
      "negquery-cache-ttl": 0,
      "zone-cache-refresh-interval": 0,
      "gmysql-timeout": 10,
    };
  }
  return {
    api: false,
    "cache-ttl": cacheSeconds.packet,
    "query-cache-ttl": cacheSeconds.query,
    "negquery-cache-ttl": cacheSeconds.negative,
    "zone-cache-refresh-interval": cacheSeconds.zones,
    // Two threads with a socket each, so a flood on one leaves the other available.
    "receiver-threads": 2,
    reuseport: true,
    // When the database hangs, queries beyond `overload-queue-length` are answered only from the cache.
    // PowerDNS exits when the queue reaches `max-queue-length`.
    "overload-queue-length": 2_500,
    "max-queue-length": 5_000,
    "max-tcp-connections": 250,
    "max-tcp-connections-per-client": 25,
    "gmysql-timeout": 3,
  };
};

/** Options that older releases reject. */
const versionOptions = (version: Version): Options => ({
  ...(isAtLeast(version, "5.0.0") && { "dnsupdate-require-tsig": true }),
});

const formatValue = (value: string | number | boolean): string => {
  if (typeof value === "boolean") return value ? "yes" : "no";
  return String(value);
};

/** Content of `pdns.conf`. It contains no secrets. */
export function powerDnsConfiguration(settings: PowerDnsSettings): string {
  const [writer, reader] = accounts;
  const options: Options = {
    "local-address": settings.listenAddress,
    "local-port": settings.listenPort,
    launch: "gmysql",
    "gmysql-host": settings.databaseHost,
    "gmysql-dbname": settings.databaseName ?? powerDnsDatabase,
    "gmysql-user": settings.role === "api" ? writer.name : reader.name,
    "gmysql-dnssec": settings.dnssec,
    "gmysql-innodb-read-committed": true,
    "include-dir": settings.secretDirectory,
    "socket-dir": settings.socketDirectory,
    // Galera replicates the zones, so zone transfers, notifications and dynamic updates are disabled.
    "disable-axfr": true,
    "allow-axfr-ips": "",
    "allow-notify-from": "",
    dnsupdate: false,
    // Hides version and pod name from clients, and disables the version check over DNS.
    "version-string": "anonymous",
    "server-id": "disabled",
    "security-poll-suffix": "",
    webserver: true,
    "webserver-address": settings.webserverAddress,
    "webserver-port": settings.webserverPort,
    "webserver-allow-from": settings.webserverAllowFrom.join(","),
    "webserver-hash-plaintext-credentials": true,
    daemon: false,
    guardian: false,
    "disable-syslog": true,
    "write-pid": false,
    ...roleOptions(settings),
    ...versionOptions(settings.version),
  };
  return Object.entries(options)
    .map(([name, value]) => `${name}=${formatValue(value)}\n`)
    .join("");
}

/**
 * Content of the file `secretFileName`, which keeps passwords out of the process arguments and
 * environment.
 *
 * @param apiKey only for the role `api`
 */
export const secretConfiguration = (databasePassword: string, apiKey?: string): string =>
  [
    `gmysql-password=${databasePassword}`,
    ...(apiKey === undefined ? [] : [`api-key=${apiKey}`]),
    "",
  ].join("\n");
