import { imageNameOf } from "./registry";
import type { Service } from "./service";

/* What a service is, by its image. */

export function repositoryOf({ image }: Pick<Service, "image">): string {
  const { registry, repository } = imageNameOf(image);
  return `${registry}/${repository}`;
}

const isOneOf =
  (names: RegExp) =>
  (service: Service): boolean =>
    names.test(repositoryOf(service));

export const isPgvector = isOneOf(/\/pgvector$/);

/** Images with other extensions, such as PostGIS, stay applications. */
export const isPostgres = isOneOf(
  /\/(library\/postgres|bitnami(legacy)?\/postgresql|pgautoupgrade|pgvector)$/,
);

export const isCache = isOneOf(/\/(redis|valkey|keydb)$/);

const usualPorts: Readonly<Record<string, number>> = {
  elasticsearch: 9_200,
  mariadb: 3_306,
  memcached: 11_211,
  mongo: 27_017,
  mysql: 3_306,
  postgis: 5_432,
  postgres: 5_432,
  rabbitmq: 5_672,
  redis: 6_379,
  timescaledb: 5_432,
  valkey: 6_379,
};

/** The port of a database or a broker, which compose files leave out. */
export const usualPortOf = (service: Service): number | undefined =>
  Object.entries(usualPorts).find(([name]) => repositoryOf(service).endsWith(`/${name}`))?.[1];

const otherProtocols = new Set(
  [
    21, 22, 25, 53, 110, 143, 389, 443, 465, 587, 636, 853, 993, 995, 1_883, 2_022, 2_222, 3_478,
    6_881, 8_443, 9_443, 22_000, 51_413,
  ].concat(Object.values(usualPorts)),
);

export const mayBeHttp = (port: number): boolean => !otherProtocols.has(port);

/** Why a service gets no entry. */
export function omissionOf(service: Service): string | undefined {
  if (service.image === "") {
    return "it has no image. Build it, push it to a registry, and add 'image' to the compose file";
  }
  if (isOneOf(/\/(traefik|nginx-proxy|caddy-docker-proxy|acme-companion|certbot)$/)(service)) {
    return "the Gateway routes host names and gets certificates";
  }
  if (isOneOf(/\/(watchtower|autoheal|(docker-)?socket-proxy)$/)(service)) {
    return "it manages Docker, which the nodes do not run";
  }
  return undefined;
}
