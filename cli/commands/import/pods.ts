import { textOrEmpty, valueAt } from "../../../base/values";
import { type ServiceAddress, allAddressesOf } from "./addresses";
import { ownHostsOf } from "./ownHosts";
import type { ImageFacts } from "./registry";
import { endsTls, isBackend, isCache, isGluetun, isPostgres, usualPortOf } from "./roles";
import {
  asList,
  hasFileName,
  isConfiguration,
  type Mount,
  restartsAlways,
  type Service,
} from "./service";
import {
  hasProxyRules,
  entryHostnames,
  httpPortOf,
  isOnHost,
  routedNamesOf,
  webPortsOf,
} from "./web";

/** The services that become one application. */
export interface Pod {
  readonly name: string;
  readonly main: Service;
  /** The other services that keep running. */
  readonly containers: readonly Service[];
  /** The services whose end another one waits for, or that seem to end. */
  readonly steps: readonly Service[];
  readonly database: Service | undefined;
  readonly cache: Service | undefined;
  readonly vpn: Service | undefined;
  /** The HTTP port. */
  readonly port: number | undefined;
  readonly isPortGuessed: boolean;
  /** Set if only the owner can tell the port. */
  readonly portQuestion: string | undefined;
  readonly hostnames: readonly string[];
  /** Set if Docker did not serve it to everyone, so that `hostnames` is a proposal. */
  readonly hostnameQuestion: string | undefined;
  readonly formerHostnames: readonly string[];
  /** The TCP ports that other applications connect to. */
  readonly calledPorts: readonly number[];
  /** The services of other applications that it connects to. */
  readonly callees: readonly Service[];
}

export interface PodOptions {
  readonly project: string;
  readonly domain: string | undefined;
  readonly images: ReadonlyMap<string, ImageFacts>;
  /** The services that the Gateway replaces. */
  readonly proxies: readonly Service[];
}

export const servicesOfPod = ({ main, containers, steps }: Pod): readonly Service[] => [
  main,
  ...containers,
  ...steps,
];

export const membersOf = (pod: Pod): readonly Service[] => [
  ...servicesOfPod(pod),
  ...[pod.database, pod.cache, pod.vpn].filter((service) => service !== undefined),
];

/** Whether another application connects to a service. */
export const hasCaller = (pods: readonly Pod[], service: Service): boolean =>
  pods.some(({ callees }) => callees.includes(service));

export const toDnsLabel = (text: string): string =>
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

/** Whether a mount is a directory below that of another service, which writes its data there. */
export const isBelow = ({ source, type }: Mount, outer: Mount): boolean =>
  type === "bind" &&
  source.startsWith(`${outer.source}/`) &&
  !/^(\.*|~)$/.test(outer.source) &&
  !hasFileName(source) &&
  !isConfiguration(outer) &&
  !isOfHost(outer);

export const sharesVolume = (first: Service, second: Service): boolean =>
  first.mounts.some(
    (mount) =>
      mount.source !== "" &&
      !mount.isReadOnly &&
      !isOfHost(mount) &&
      second.mounts.some(
        // A database or a proxy only keeps its own data there.
        (own) =>
          own.source === mount.source ||
          (isBelow(own, mount) && !isBackend(second) && !endsTls(second)),
      ),
  );

export const waitsForEnd = ({ dependsOn }: Service, { name }: Service): boolean =>
  dependsOn.get(name) === "service_completed_successfully";

/** A service, and those of `all` that it waits for, also indirectly. */
export function withDependencies(service: Service, all: readonly Service[]): ReadonlySet<Service> {
  const found = new Set([service]);
  for (const { dependsOn } of found)
    for (const candidate of all) if (dependsOn.has(candidate.name)) found.add(candidate);
  return found;
}

function calleesOf(
  caller: Service,
  addresses: readonly ServiceAddress[],
  services: readonly Service[],
): readonly Service[] {
  const links = asList(caller.written["links"]).map((link) => textOrEmpty(link).split(":")[0]);
  const named = new Set(addresses.map(({ service }) => service));
  return services.filter(
    (candidate) =>
      named.has(candidate) ||
      caller.dependsOn.has(candidate.name) ||
      links.includes(candidate.name),
  );
}

/** A volume has one writer, and a database or a cache one application. So their users share a pod. */
function groupsOf(
  services: readonly Service[],
  callees: ReadonlyMap<Service, readonly Service[]>,
): readonly (readonly Service[])[] {
  const needs = (first: Service, second: Service): boolean =>
    sharesVolume(first, second) ||
    waitsForEnd(first, second) ||
    first.written["network_mode"] === `service:${second.name}` ||
    ((isPostgres(second) || isCache(second)) && callees.get(first)?.includes(second) === true);
  const groups = services.reduce<Service[][]>((earlier, service) => {
    const joined = earlier.filter((group) =>
      group.some((member) => needs(service, member) || needs(member, service)),
    );
    return [...earlier.filter((group) => !joined.includes(group)), [...joined.flat(), service]];
  }, []);
  return services.flatMap((service) => {
    const group = groups.find((candidate) => candidate.includes(service)) ?? [];
    const ordered = services.filter((candidate) => group.includes(candidate));
    return ordered[0] === service ? [ordered] : [];
  });
}

/** Names that say nothing without that of the project. */
const genericName =
  /^(api|app|application|back(end)?|client|core|front(end)?|main|nginx|proxy|server|service|ui|web|web-?server)$/;

/** Whether the machines around the old host reached its pages. */
const isPublished = (service: Service): boolean =>
  routedNamesOf(service).length > 0 || webPortsOf(service).some((port) => port.isPublished);

/** Why not everyone may have reached a service. @param proxy the one that names it */
function restrictionOf(
  service: Service,
  proxy: Service | undefined,
  proxies: readonly Service[],
): string | undefined {
  if (hasProxyRules(service)) return "its proxy had rules, which may have kept strangers out";
  if (webPortsOf(service).some((port) => port.isPublished)) return undefined;
  if (routedNamesOf(service).length === 0) {
    return proxy
      ? `only the proxy ${proxy.name} reached it`
      : "Docker did not publish it on all addresses";
  }
  const ports = proxies.flatMap((service) => service.ports);
  const isPrivate = ports.length > 0 && !ports.some((port) => port.isPublished);
  return isPrivate ? "Docker did not publish its proxy on all addresses" : undefined;
}

export function groupIntoPods(
  services: readonly Service[],
  { project, domain, images, proxies }: PodOptions,
): readonly Pod[] {
  const callers = [...services, ...proxies];
  const addresses = new Map(callers.map((caller) => [caller, allAddressesOf(caller, services)]));
  const callees = new Map(
    [...addresses].map(([service, named]) => [service, calleesOf(service, named, services)]),
  );
  const addressesOf = (service: Service, among: readonly Service[]): readonly ServiceAddress[] =>
    among
      .flatMap((caller) => addresses.get(caller) ?? [])
      .filter((address) => address.service === service);
  const proxyOf = (service: Service): Service | undefined =>
    isBackend(service) ? undefined : proxies.find((proxy) => callees.get(proxy)?.includes(service));
  // The best sign of the file that browsers reach a service. Without any, it may be each one that is not called.
  const hasVisitors = [isPublished, proxyOf, isOnHost].find((sign) => services.some(sign));

  const seemsToEnd = (service: Service): boolean =>
    !restartsAlways(service) &&
    services.some((otherService) => restartsAlways(otherService) && !isBackend(otherService)) &&
    !(
      isBackend(service) ||
      isPublished(service) ||
      valueAt(service.written, "healthcheck", "test")
    ) &&
    service.ports.length + addressesOf(service, callers).length === 0;

  const taken = new Set<string>();
  return groupsOf(services, callees).map((group) => {
    const hasUser = group.some((service) => !isPostgres(service) && !isCache(service));
    const [database, cache] = hasUser ? [group.find(isPostgres), group.find(isCache)] : [];
    const vpn = group.length > 1 ? group.find(isGluetun) : undefined;
    const programs = group.filter((service) => ![database, cache, vpn].includes(service));
    const isStep = (service: Service): boolean =>
      seemsToEnd(service) || programs.some((program) => waitsForEnd(program, service));
    const rank = (service: Service): number =>
      [
        routedNamesOf(service).length > 0,
        isPublished(service),
        proxyOf(service) !== undefined,
        isOnHost(service),
        webPortsOf(service).length > 0,
        !isStep(service) && usualPortOf(service) === undefined,
        true,
      ].indexOf(true);
    const main = programs.reduce((best, program) => (rank(program) < rank(best) ? program : best));
    const depth = (service: Service): number => withDependencies(service, programs).size;
    const others = programs
      .filter((program) => program !== main)
      .toSorted((a, b) => depth(a) - depth(b));

    const outside = services.filter((service) => !group.includes(service));
    const isCalled = (service: Service): boolean =>
      outside.some((caller) => callees.get(caller)?.includes(service));
    const calledPorts = [...programs, ...(vpn ? [vpn] : [])].filter(isCalled).flatMap((service) => {
      const named = addressesOf(service, outside).flatMap(({ port }) => port ?? []);
      if (named.length > 0) return named;
      return usualPortOf(service) ?? images.get(service.image)?.tcpPorts ?? [];
    });

    const proxy = proxyOf(main);
    const isEntry = rank(main) <= 2 || !isCalled(main) || hasVisitors?.(main) === true;
    const isVisited =
      rank(main) <= 2 || (isEntry && !isBackend(main) && Boolean(hasVisitors?.(main) ?? true));
    const http = httpPortOf(main, images.get(main.image), addressesOf(main, callers));
    const hasPort = isEntry && (isVisited || http.question === undefined);
    const isUnknown =
      http.port === undefined &&
      (rank(main) === 0 ||
        proxy !== undefined ||
        (isVisited &&
          domain !== undefined &&
          main.ports.length === 0 &&
          main.written["network_mode"] !== "host"));
    const port = hasPort ? http.port : undefined;
    const guessQuestion = port === undefined ? undefined : http.question;

    const own = toDnsLabel(main.name);
    const isNamed = own.includes(project) || (isEntry && !genericName.test(own));
    const inProject = isEntry && !taken.has(project) ? project : `${project}-${own}`;
    const wanted = isNamed ? own : inProject;
    const name = takeName(toDnsLabel(wanted), taken);
    const hostnames =
      isVisited && (port !== undefined || isUnknown) ? entryHostnames(main, name, domain) : [];
    const restriction = restrictionOf(main, proxy, proxies);
    return {
      name,
      main,
      containers: others.filter((service) => !isStep(service)),
      steps: others.filter(isStep),
      database,
      cache,
      vpn,
      port,
      isPortGuessed: port !== undefined && http.isGuess,
      portQuestion: isUnknown
        ? "write the port on which it serves HTTP. If it has none, remove 'port' and 'hostname'"
        : guessQuestion,
      hostnames,
      hostnameQuestion:
        restriction === undefined || hostnames.length === 0
          ? undefined
          : `${restriction}. Write ${hostnames.join(" or ")} to serve it to the internet; add 'login: proxy' or 'access: home' to restrict it`,
      formerHostnames: [...routedNamesOf(main), ...ownHostsOf(main)],
      calledPorts: [...new Set([calledPorts, isCalled(main) ? (port ?? []) : []].flat())],
      callees: outside.filter((candidate) =>
        group.some((member) => callees.get(member)?.includes(candidate)),
      ),
    };
  });
}
