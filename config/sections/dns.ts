import { z } from "zod";
import { defaultVersions } from "../../catalog/images";
import { backupSchedules, ownBuckets } from "./backup";
import { bucket } from "./bucket";
import { dnsLabel, dnsName, imageRelease, imageVersion, ipv4 } from "./values/formats";
import { hostNames, spelt } from "./values/spellings";

/** Record types in the stack file. `kubectl` can create records of other types. */
export const recordTypes = ["A", "AAAA", "CAA", "CNAME", "MX", "NS", "SRV", "TXT"] as const;

const record = z.strictObject({
  name: z
    .string()
    .min(1)
    .describe(
      "Name as in a zone file: relative to the zone, `@` for the zone itself, `*` as the first label for a wildcard, or absolute with a trailing dot.",
    ),
  type: z.enum(recordTypes).describe("Record type."),
  ttlSeconds: z
    .int()
    .min(30)
    .max(604_800)
    .default(300)
    .describe("How long resolvers cache the answer."),
  values: z
    .array(z.string().min(1))
    .min(1)
    .describe(
      "All values of this name and type, each as in a zone file: `10 mail.example.org.`. A host name without a trailing dot is relative to the zone. A TXT value is its text without quotes, of any length.",
    ),
});

const zone = z.strictObject({
  name: z.string().min(1).describe("Name of the zone, such as `example.org`."),
  dnssec: z
    .boolean()
    .default(false)
    .describe(
      "Sign the zone. Setting it to false later leaves it signed, because resolvers would reject the zone while its parent has a DS record.",
    ),
  records: z
    .array(record)
    .default([])
    .describe("Static records. ExternalDNS creates those of routes."),
  file: z
    .string()
    .min(1)
    .optional()
    .describe(
      "A zone file in BIND format beside the stack file, such as `zones/example.org.zone`. Its records are added to `records` (docs/reference/stack-file.md). Default: none.",
    ),
});

const nameServer = z.strictObject({
  host: dnsName.describe(
    "Host name to which the parent zone delegates. If it is in one of these zones, its address record is created.",
  ),
  node: dnsLabel.describe("Name of the VPS that runs the name server."),
});

/** Timeouts and queues of Galera. `galeraProblems` checks them against each other. */
const galera = z.strictObject({
  keepaliveSeconds: z
    .int()
    .min(1)
    .max(60)
    .default(1)
    .describe("Interval of keepalive messages, longer than the longest round trip."),
  suspectSeconds: z
    .int()
    .min(1)
    .max(600)
    .default(15)
    .describe("Silence after which a Galera node is suspected. Writes wait that long."),
  inactiveSeconds: z
    .int()
    .min(1)
    .max(600)
    .default(30)
    .describe("Silence after which a Galera node is removed without agreement of the others."),
  installSeconds: z
    .int()
    .min(1)
    .max(600)
    .default(30)
    .describe("Longest time for the remaining nodes to agree on the new membership."),
  gcacheMiB: z
    .int()
    .min(16)
    .max(4_096)
    .default(256)
    .describe(
      "Cache of the latest writes. A node that missed no more than these needs no full state transfer.",
    ),
  flowControlLimit: z
    .int()
    .min(16)
    .max(4_096)
    .default(128)
    .describe("Length of a node's write queue above which the other nodes wait for it."),
});

const backup = bucket({ prefix: ownBuckets.dns.prefix, cron: backupSchedules.dns });

export const addressOrName = spelt(
  z
    .string()
    .refine(
      (text) => ipv4.safeParse(text).success || dnsName.safeParse(text).success,
      "an IPv4 address or a DNS name",
    ),
  hostNames,
);

const providerZones = z
  .array(dnsName)
  .min(1)
  .describe("Zones at the provider, such as `example.org`. They must exist.");

const providerOwner = dnsLabel
  .optional()
  .describe(
    "Marks the records of this cluster. That of a former cluster takes its records over. Default: an ID that no other stack has (docs/applications/host-names.md#dns-and-certificates).",
  );

const provider = z.discriminatedUnion("name", [
  z.strictObject({
    name: z.literal("cloudflare").describe("Cloudflare hosts the zones. The secret is `dnsToken`."),
    zones: providerZones,
    ownerId: providerOwner,
    zoneIds: z
      .array(z.string().regex(/^[0-9a-f]{32}$/, "a zone id of 32 hexadecimal digits"))
      .default([])
      .describe("Ids of these zones. Required if the token is limited to them."),
  }),
  z.strictObject({
    name: z
      .literal("rfc2136")
      .describe(
        "A name server that accepts dynamic updates hosts the zones. The secret is `dnsToken`.",
      ),
    zones: providerZones,
    ownerId: providerOwner,
    server: addressOrName.describe("Primary name server of the zones."),
    port: z.int().min(1).max(65535).default(53).describe("Its TCP port."),
    keyName: spelt(
      z.string().regex(/^[a-z0-9_][a-z0-9_-]*(\.[a-z0-9_-]+)*$/, "a key name such as 'hybrid'"),
      hostNames,
    ).describe("Name of the TSIG key, which may update and transfer the zones."),
    algorithm: z
      .enum(["hmac-sha256", "hmac-sha512"])
      .default("hmac-sha256")
      .describe("Algorithm of the TSIG key."),
  }),
]);

export type DnsProvider = z.infer<typeof provider>;

/** Zones at a provider, and authoritative DNS servers with their database, which only `zones` installs. */
export const dnsSchema = z.strictObject({
  provider: provider
    .optional()
    .describe(
      "Cloudflare, or a name server with dynamic updates (docs/applications/host-names.md#dns-and-certificates). Needs the secret `dnsToken`. Default: none.",
    ),
  target: addressOrName
    .optional()
    .describe(
      "Address or name to which the records of routes point, such as that of a reverse proxy or of the home router. Default: the addresses of the Gateway.",
    ),
  zones: z
    .array(zone)
    .default([])
    .describe("Zones that this cluster serves. Without zones, no DNS server is installed."),
  nameServers: z
    .array(nameServer)
    .default([])
    .describe("At least two name servers, which every zone lists."),
  contact: z
    .email("an e-mail address")
    .optional()
    .describe("Contact address in the SOA record of new zones. Default: `hostmaster` at the zone."),
  galera: galera.prefault({}).describe("Timing and queues between the Galera nodes."),
  versions: z
    .strictObject({
      mariaDb: imageRelease(defaultVersions.mariaDb)
        .default(defaultVersions.mariaDb)
        .describe("MariaDB release."),
      powerDns: imageVersion.default(defaultVersions.powerDns).describe("PowerDNS release."),
    })
    .prefault({})
    .describe("Releases of the DNS servers and their database."),
  externalDns: z
    .strictObject({
      ownerId: dnsLabel
        .default("hybrid")
        .describe(
          "Owner id of the records that ExternalDNS creates in `zones`. ExternalDNS never changes records of another owner.",
        ),
      intervalSeconds: z
        .int()
        .min(10)
        .max(3_600)
        .default(60)
        .describe(
          "Interval of the comparison of routes and records. Changes of a route are applied at once.",
        ),
    })
    .prefault({})
    .describe("ExternalDNS, which creates the records of routes."),
  backup: backup
    .optional()
    .describe(
      "Nightly backups of the DNS database in a bucket. Default: that of `hybrid:backup`. Without a backup, the keys of signed zones can be lost; everything else is in this file.",
    ),
  databaseMemoryMiB: z.int().min(512).default(768).describe("Memory of one Galera node."),
  databaseGiB: z
    .int()
    .min(1)
    .default(5)
    .describe("Disk of one Galera node, part of the localPathGiB of its node."),
  serverMemoryMiB: z.int().min(64).default(256).describe("Memory of one PowerDNS pod."),
});
