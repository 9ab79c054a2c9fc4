import { textOrEmpty } from "../../config/values";
import { type Address, addressesIn } from "./addresses";
import type { ImageFacts } from "./registry";
import { isCache, isPostgres, mayBeHttp, usualPortOf } from "./roles";
import { asList, type Mount, type Service } from "./service";

/** The services that become one application. */
export interface Pod {
  readonly name: string;
  readonly main: Service;
  /** The other services that keep running. */
  readonly containers: readonly Service[];
  /** The services whose end another one waits for. */
  readonly steps: readonly Service[];
  readonly database: Service | undefined;
  readonly cache: Service | undefined;
  /** The HTTP port. */
  readonly port: number | undefined;
  readonly hostnames: readonly string[];
  /** The TCP ports that other applications connect to. */
  readonly calledPorts: readonly number[];
  /** The services of other applications that it connects to. */
  readonly callees: readonly Service[];
}

export interface PodOptions {
  readonly project: string;
  readonly domain: string | undefined;
  readonly images: ReadonlyMap<string, ImageFacts>;
}

export const programsOf = ({ main, containers, steps }: Pod): readonly Service[] => [
  main,
  ...containers,
  ...steps,
];

export const membersOf = (pod: Pod): readonly Service[] => [
  ...programsOf(pod),
  ...[pod.database, pod.cache].filter((service) => service !== undefined),
];

export const labelOf = (text: string): string =>
  text
    .normalize("NFKD")
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replace(/^-/, "")
    .replace(/^(?![a-z])/, "app-")
    .slice(0, 40)
    .replace(/-$/, "");

/** Adds a number to a name that is taken, and takes the result. */
export function takeName(wanted: string, taken: Set<string>, separator = "-"): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count += 1) name = `${wanted}${separator}${count}`;
  taken.add(name);
  return name;
}

/** Whether a mount belongs to the host itself, and not to a service. */
export const isOfHost = ({ source, isReadOnly }: Mount): boolean =>
  (isReadOnly && /^\/var\/log(\/|$)/.test(source)) ||
  /^\/($|(dev|proc|sys|run|var\/run|lib\/modules|etc\/(localtime|timezone))(\/|$))/.test(source);

const sharesVolume = (one: Service, other: Service): boolean =>
  one.mounts.some(
    (mount) =>
      mount.source !== "" &&
      !mount.isReadOnly &&
      !isOfHost(mount) &&
      other.mounts.some(({ source }) => source === mount.source),
  );

const waitsForEnd = ({ dependsOn }: Service, { name }: Service): boolean =>
  dependsOn.get(name) === "service_completed_successfully";

function calleesOf(
  caller: Service,
  addresses: readonly Address[],
  services: readonly Service[],
): readonly Service[] {
  const links = asList(caller.written["links"]).map((link) => textOrEmpty(link).split(":")[0]);
  const named = new Set(addresses.map(({ service }) => service));
  return services.filter(
    (other) => named.has(other) || caller.dependsOn.has(other.name) || links.includes(other.name),
  );
}

/** A volume has one writer, and a database or a cache one application. So their users share a pod. */
function groupsOf(
  services: readonly Service[],
  callees: ReadonlyMap<Service, readonly Service[]>,
): readonly (readonly Service[])[] {
  const needs = (one: Service, other: Service): boolean =>
    sharesVolume(one, other) ||
    waitsForEnd(one, other) ||
    one.written["network_mode"] === `service:${other.name}` ||
    ((isPostgres(other) || isCache(other)) && callees.get(one)?.includes(other) === true);
  const groups = services.reduce<Service[][]>((earlier, service) => {
    const joined = earlier.filter((group) =>
      group.some((other) => needs(service, other) || needs(other, service)),
    );
    return [...earlier.filter((group) => !joined.includes(group)), [...joined.flat(), service]];
  }, []);
  return services.flatMap((service) => {
    const group = groups.find((one) => one.includes(service)) ?? [];
    const ordered = services.filter((one) => group.includes(one));
    return ordered[0] === service ? [ordered] : [];
  });
}

const labelValues = ({ labels }: Service, key: RegExp): readonly string[] =>
  [...labels].flatMap(([name, value]) => (key.test(name) ? value : []));

/** From the labels of Traefik and Caddy, and the variable of nginx-proxy. */
function hostnamesOf(service: Service): readonly string[] {
  const rules = labelValues(service, /^traefik\.http\.routers\..*\.rule$/).flatMap((rule) =>
    [...rule.matchAll(/\bHost\(([^)]*)\)/g)].map(([, names = ""]) => names),
  );
  const texts = [...rules, ...labelValues(service, /^caddy(_\d+)?$/)];
  const names = [...texts, service.env.get("VIRTUAL_HOST") ?? ""].join(" ").split(/[\s,`"]+/);
  return [...new Set(names.filter((name) => /^([a-z0-9-]+\.)+[a-z]{2,}$/i.test(name)))];
}

function httpPortOf(service: Service, image: ImageFacts | undefined): number | undefined {
  const [ofProxy] = [
    ...labelValues(service, /^traefik\.http\.services\..*\.server\.port$/),
    ...labelValues(service, /^caddy.*reverse_proxy$/),
    service.env.get("VIRTUAL_PORT") ?? "",
  ].flatMap((text) => /\d+/.exec(text) ?? []);
  if (ofProxy !== undefined) return Number(ofProxy);
  const own = service.ports.filter(({ protocol, to }) => protocol === "tcp" && to === undefined);
  return [...own.map(({ port }) => port), ...(image?.tcpPorts ?? [])].find(mayBeHttp);
}

/** Names that say nothing without that of the project. */
const genericName =
  /^(api|app|application|backend|client|core|frontend|main|nginx|server|service|ui|web|web-?server)$/;

export function podsOf(
  services: readonly Service[],
  { project, domain, images }: PodOptions,
): readonly Pod[] {
  const addresses = new Map(services.map((service) => [service, addressesIn(service, services)]));
  const callees = new Map(
    [...addresses].map(([service, named]) => [service, calleesOf(service, named, services)]),
  );
  const taken = new Set<string>();
  return groupsOf(services, callees).map((group) => {
    const hasUser = group.some((service) => !isPostgres(service) && !isCache(service));
    const [database, cache] = hasUser ? [group.find(isPostgres), group.find(isCache)] : [];
    const programs = group.filter((service) => service !== database && service !== cache);
    const isStep = (service: Service): boolean => programs.some((one) => waitsForEnd(one, service));
    const rank = (service: Service): number =>
      [
        hostnamesOf(service).length > 0,
        service.ports.some(({ published, port }) => published !== undefined && mayBeHttp(port)),
        service.ports.some(({ port }) => mayBeHttp(port)),
        !isStep(service) && usualPortOf(service) === undefined,
        true,
      ].indexOf(true);
    const main = programs.reduce((best, one) => (rank(one) < rank(best) ? one : best));
    const others = programs.filter((service) => service !== main);

    const outside = services.filter((service) => !group.includes(service));
    const isCalled = (service: Service): boolean =>
      outside.some((caller) => callees.get(caller)?.includes(service));
    const calledPorts = programs.filter(isCalled).flatMap((service) => {
      const named = outside
        .flatMap((caller) => addresses.get(caller) ?? [])
        .flatMap((address) => (address.service === service ? (address.port ?? []) : []));
      if (named.length > 0) return named;
      return usualPortOf(service) ?? images.get(service.image)?.tcpPorts ?? [];
    });
    const isEntry = rank(main) <= 1 || !isCalled(main);
    const port = isEntry ? httpPortOf(main, images.get(main.image)) : undefined;

    const own = labelOf(main.name);
    const isNamed = own.includes(project) || (isEntry && !genericName.test(own));
    const wanted = isNamed ? own : isEntry && !taken.has(project) ? project : `${project}-${own}`;
    const name = takeName(labelOf(wanted), taken);
    return {
      name,
      main,
      containers: others.filter((service) => !isStep(service)),
      steps: others.filter(isStep),
      database,
      cache,
      port,
      hostnames:
        port === undefined ? [] : domain === undefined ? hostnamesOf(main) : [`${name}.${domain}`],
      calledPorts: [...new Set([calledPorts, isCalled(main) ? (port ?? []) : []].flat())],
      callees: outside.filter((other) => group.some((one) => callees.get(one)?.includes(other))),
    };
  });
}
