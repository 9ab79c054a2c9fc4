import { readyMadeEntries } from "../../../platform/readyMade/entries";
import type { ReadyMade } from "../../../platform/readyMade/entry";
import { ownValue } from "../../../base/values";
import { imageNameOf, repositoryOf } from "../../../platform/apps/images/imageName";
import { databaseImageOf, databasePorts } from "../../../platform/apps/images/databaseImages";
import type { Service } from "./service";

/* What a service is, by its image. */

const isOneOf =
  (names: RegExp) =>
  (service: Service): boolean =>
    names.test(repositoryOf(service.image));

export const isPgvector = isOneOf(/\/pgvector$/);

/** Images with other extensions, such as PostGIS, stay applications. */
export const isPostgres = (service: Service): boolean =>
  !service.keepsPostgres &&
  isOneOf(/\/(library\/postgres|bitnami(legacy)?\/postgresql|pgautoupgrade|pgvector)$/)(service);

export const isCache = isOneOf(/\/(redis|valkey|keydb)$/);

export const isGluetun = isOneOf(/\/gluetun$/);

/** Also an image that is built from it. */
export const isElasticsearch = (service: Service): boolean =>
  isOneOf(/\/elasticsearch$/)(service) ||
  service.mounts.some(({ target }) => target.startsWith("/usr/share/elasticsearch/"));

export const refusesRoot = (service: Service): boolean =>
  isElasticsearch(service) || isOneOf(/\/(opensearch|solr)$/)(service);

export const isWebServer = isOneOf(
  /\/(caddy|envoy|haproxy|httpd|https-portal|nginx|nginx-proxy-manager|nginx-unprivileged|openresty|swag)$/,
);

/** The value of `use` that has the image of a service. */
export const readyMadeOf = (service: Service): string | undefined =>
  Object.entries<ReadyMade>(readyMadeEntries).find(([, { repositories }]) =>
    repositories.includes(repositoryOf(service.image)),
  )?.[0];

const usualPorts: Readonly<Record<string, number>> = {
  elasticsearch: 9200,
  memcached: 11211,
  rabbitmq: 5672,
  ...databasePorts,
};

/** The port of a database or a broker, which compose files leave out. */
export const usualPortOf = ({ image }: Service): number | undefined =>
  ownValue(usualPorts, databaseImageOf(image)?.family ?? repositoryOf(image).replace(/.*\//, ""));

/** A database, a cache or a broker. */
export const isBackend = (service: Service): boolean => usualPortOf(service) !== undefined;

export const isUsualHttpPort = (port: number): boolean =>
  /^(80|[345]00\d|80\d\d|8888|9000|9090)$/.test(String(port));

/** It has both ports of the web on the host, so it probably ends TLS, and redirects HTTP. */
export const endsTls = ({ ports }: Service): boolean =>
  [80, 443].every((number) =>
    ports.some(({ port, onHost }) => onHost && [port, onHost].includes(number)),
  );

/** `SECRET_KEY` for `WIKI_SECRET_KEY` of the image `wiki`. */
export function withoutProgram(variable: string, service: Service): string {
  const [, prefix = "", rest = ""] = /^([A-Z\d]{3,})_+(.+)/.exec(variable.toUpperCase()) ?? [];
  const words = imageNameOf(service.image).repository.toUpperCase().split("/");
  const isOwn = words.some((word) => word.replaceAll(/[_-]/g, "").startsWith(prefix));
  return prefix !== "" && isOwn ? rest : variable.toUpperCase();
}

/** The ports that the variables of a program name for its pages. A bare `PORT` can have any protocol. */
export const namedPortsOf = (service: Service): readonly number[] =>
  [...service.env].flatMap(([variable, value]) => {
    const name = withoutProgram(variable, service);
    const isWeb = /^(WEB_?UI|WEB|HTTP|UI)_*PORT$/.test(name);
    return isWeb || (name === "PORT" && isUsualHttpPort(Number(value))) ? Number(value) : [];
  });

const tunnelServers = {
  HTTPPROXY_LISTENING_ADDRESS: 8888,
  SHADOWSOCKS_LISTENING_ADDRESS: 8388,
  HTTP_CONTROL_SERVER_ADDRESS: 8000,
  HEALTH_SERVER_ADDRESS: 9999,
};

/** The ports of Gluetun's own servers. A program behind it can have that of a server that is off. */
export const tunnelPortsOf = ({ env }: Service, program: Service): readonly number[] =>
  Object.entries(tunnelServers)
    .map(([variable, port]) => Number(/:(\d+)$/.exec(env.get(variable) ?? "")?.[1] ?? port))
    .filter((port) => !namedPortsOf(program).includes(port));

export const isProxy = isOneOf(/\/(traefik|nginx-proxy|caddy-docker-proxy)$/);

/** Why a service gets no entry, by its image alone. */
export function omissionOf(service: Service): string | undefined {
  if (isProxy(service) || isOneOf(/\/(acme-companion|certbot)$/)(service)) {
    return "the Gateway routes host names and gets certificates";
  }
  if (isOneOf(/\/(watchtower|autoheal|(docker-)?socket-proxy)$/)(service)) {
    return "it manages Docker, which the nodes do not run";
  }
  return undefined;
}
