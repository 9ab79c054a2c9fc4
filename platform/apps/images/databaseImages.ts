import { repositoryOf } from "./imageName";
import { tagOf } from "../../../base/versions";

/* The images of database servers, and where they keep their data. */

export const databasePorts = { postgres: 5432, mysql: 3306, mongo: 27017, redis: 6379 };

export interface DataLayout {
  readonly directory: string;
  /** The `VOLUME` of the image. Each new container gets an empty one, unless it mounts exactly this path. */
  readonly volume?: string;
}

export interface DatabaseImage {
  readonly name: RegExp;
  /** `mysql` includes MariaDB, and `redis` Valkey. */
  readonly family?: keyof typeof databasePorts;
  /** It lacks the variables or paths of the official image of its family. */
  readonly isForeign?: true;
  /** How many numbers of its version it must keep to read its files. Default: 1. */
  readonly series?: number;
  /** By the tag. Only for a known publisher: others use the same names with other paths. */
  readonly layout?: (tag: string) => DataLayout | undefined;
}

const inVolume = (volume: string, below = ""): DataLayout => ({
  directory: volume + below,
  volume,
});

const postgresDirectory = "/var/lib/postgresql/data";

function postgresLayout(tag: string): DataLayout | undefined {
  const major = /(?:^|pg)(9|\d\d)(?!\d)/.exec(tag)?.[1];
  if (major === undefined || tag.includes("bitnami")) return undefined;
  return Number(major) < 18
    ? inVolume(postgresDirectory)
    : inVolume("/var/lib/postgresql", `/${major}/docker`);
}

/** The servers of which a backup takes no consistent copy. */
export const otherServers =
  /\/(arangodb|cassandra|clickhouse(-server)?|cockroach|couchdb|elasticsearch|etcd|firebird|influxdb|meilisearch|mongo(db(-community-server)?)?|mssql\/server|neo4j|opensearch|postgresql|qdrant|questdb|rabbitmq|rethinkdb|scylla|solr|surrealdb|typesense)$/;

const postgres = { family: "postgres" } as const;
const mysql = { family: "mysql", series: 2 } as const;
const mongo = { family: "mongo", series: 2 } as const;

/** The first match counts. */
// prettier-ignore
const databaseImages: readonly DatabaseImage[] = [
  { ...postgres, name: /\/(library\/postgres|immich-app\/postgres|postgis\/postgis|pgvector\/pgvector|tensorchord\/(pgvecto-rs|vchord-postgres)|timescale\/timescaledb|pgautoupgrade\/pgautoupgrade)$/, layout: postgresLayout },
  { ...postgres, name: /\/timescale\/timescaledb-ha$/, layout: () => ({ directory: "/home/postgres/pgdata/data" }) },
  { ...postgres, name: /(?<!bitnami\w*)\/(postgres|postgis|pgvector|pgvecto-rs|vchord-postgres|timescaledb(-ha)?|pgautoupgrade|paradedb)$/ },
  { ...postgres, name: /\/postgres(ql)?$/, isForeign: true },
  { ...mysql, name: /\/(library\/(mariadb|mysql)|yobasystems\/alpine-mariadb)$/, layout: () => inVolume("/var/lib/mysql") },
  { ...mysql, name: /\/linuxserver\/mariadb$/, layout: () => inVolume("/config", "/databases") },
  { ...mysql, name: /\/((alpine-)?mariadb(-aria)?|mysql(-server)?|percona(-server)?)$/ },
  { ...mysql, name: /mariadb-galera$/, isForeign: true },
  { ...mongo, name: /\/library\/mongo$/, layout: () => inVolume("/data/db") },
  { ...mongo, name: /mongo(db(-community-server|-enterprise-server|-atlas-local|-sharded)?)?$/ },
  { family: "redis", name: /(?<!bitnami\w*)\/(redis|valkey|keydb)$/ },
  { family: "redis", name: /\/(redis|valkey|keydb)(-stack(-server)?)?$/, isForeign: true },
  { name: /(meilisearch|\/rabbitmq)$/, series: 2 },
  { name: otherServers },
];

export const databaseImageOf = (image: string): DatabaseImage | undefined =>
  databaseImages.find(({ name }) => name.test(repositoryOf(image)));

/** The family of an official image, and of those that are built like it. */
export function officialFamilyOf(image: string): DatabaseImage["family"] {
  const known = databaseImageOf(image);
  return known?.isForeign ? undefined : known?.family;
}

export const layoutOf = (image: string): DataLayout | undefined =>
  databaseImageOf(image)?.layout?.(tagOf(image));

/** The directory of PostgreSQL's data, if it is one of the `roots` of volumes. `initdb` refuses their `lost+found`. */
export const postgresRootOf = (
  image: string,
  stated: string | undefined,
  roots: readonly string[],
): string | undefined =>
  (stated === undefined ? [layoutOf(image)?.directory, postgresDirectory] : [stated]).find(
    (directory) => officialFamilyOf(image) === "postgres" && roots.includes(directory ?? ""),
  );
