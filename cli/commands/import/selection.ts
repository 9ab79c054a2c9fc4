import { formatValue } from "../../../config/problems/problem";
import { textOrEmpty } from "../../../base/values";
import { UsageError } from "../../base/command/exitCodes";
import type { ComposeFile, Entries } from "./composeFile";
import { sharesVolume } from "./pods";
import {
  endsTls,
  isBackend,
  isGluetun,
  isProxy,
  isWebServer,
  omissionOf,
  tunnelPortsOf,
} from "./roles";
import { asList, type Service } from "./service";

/* Which services of a compose file get an entry. */

const profilesOf = (written: Entries): readonly string[] =>
  asList(written["profiles"]).map(textOrEmpty);

/**
 * Splits the services into those that Compose starts, and the reasons for the others.
 *
 * @throws UsageError for an unknown profile
 */
export function byProfile({ services, variables }: ComposeFile, given: readonly string[]) {
  const known = new Set(Object.values(services).flatMap(profilesOf));
  const unknown = given.find((name) => name !== "*" && !known.has(name));
  if (unknown !== undefined) {
    const fix = known.size === 0 ? "omit it" : `choose from ${[...known].join(", ")}`;
    throw new UsageError(
      `--profile: expected a profile of the file, got ${formatValue(unknown)}`,
      fix,
    );
  }
  const chosen =
    given.length > 0 ? given : (variables.get("COMPOSE_PROFILES") ?? "").split(/\s*,\s*/);
  const starts = ([, written]: readonly [string, Entries]): boolean =>
    profilesOf(written).length === 0 ||
    ["*", ...profilesOf(written)].some((profile) => chosen.includes(profile));
  const all = Object.entries(services);
  const reasonOf = (written: Entries): string =>
    `Compose starts it only with a profile. To import it, add --profile ${profilesOf(written)[0] ?? ""}`;
  const others = all.filter((service) => !starts(service));
  return {
    started: all.filter(starts),
    optional: new Map(others.map(([name, written]) => [name, reasonOf(written)])),
  };
}

const documentRoot = /\/(html|htdocs)$|^\/(srv|usr\/share\/caddy)$/;

/** A web server that only ends TLS for another service. One that serves the files of a volume stays. */
const isTlsProxy = (service: Service, services: readonly Service[]): boolean => {
  const others = services.filter(
    (candidate) =>
      candidate !== service && !isBackend(candidate) && omissionOf(candidate) === undefined,
  );
  return (
    isWebServer(service) &&
    endsTls(service) &&
    !service.mounts.some(({ target }) => documentRoot.test(target)) &&
    others.length > 0 &&
    !others.some((otherService) => sharesVolume(otherService, service))
  );
};

/** Compose lists the ports of a service behind Gluetun at Gluetun. */
function withPortsOfTunnel(service: Service, services: readonly Service[]): Service {
  const isBehind = ({ written }: Service, { name }: Service): boolean =>
    written["network_mode"] === `service:${name}`;
  const tunnel = services.find((candidate) => isGluetun(candidate) && isBehind(service, candidate));
  if (tunnel === undefined || services.find((candidate) => isBehind(candidate, tunnel)) !== service)
    return service;
  const own = tunnelPortsOf(tunnel, service);
  const labels = [...tunnel.labels].filter(([, value]) => !own.includes(Number(value)));
  return {
    ...service,
    ports: tunnel.ports.filter(({ port }) => !own.includes(port)),
    labels: new Map([...labels, ...service.labels]),
  };
}

export function selectServices(services: readonly Service[]) {
  const proxies = services.filter((service) => isProxy(service) || isTlsProxy(service, services));
  const reasonOf = (service: Service): string | undefined =>
    omissionOf(service) ??
    (proxies.includes(service)
      ? "the Gateway ends TLS in its place. Its rules, such as passwords and paths, do not apply"
      : undefined);
  const omitted = new Map(
    services.flatMap((service) => {
      const reason = reasonOf(service);
      return reason === undefined ? [] : [[service.name, reason] as const];
    }),
  );
  const kept = services.filter(({ name }) => !omitted.has(name));
  return { kept: kept.map((service) => withPortsOfTunnel(service, kept)), proxies, omitted };
}
