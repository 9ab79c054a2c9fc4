import { oncePerObject } from "../../../base/oncePerObject";
import { marked } from "../../../platform/apps/checks/markedValues";
import { cachePort } from "../../../platform/apps/model/containers";
import { allAddressesOf } from "./addresses";
import type { Entries } from "./composeFile";
import type { AppDraft } from "./draft";
import { hasCaller, toDnsLabel, membersOf, type Pod, servicesOfPod } from "./pods";
import { isBackend, usualPortOf } from "./roles";
import type { Port, Service } from "./service";
import { httpPortOf, isOnHost, routedNamesOf } from "./web";

/* The ports of an application besides its HTTP port. */

/** The other containers that browsers reached, with their ports. */
const otherPagesOf = ({ pod, images }: AppDraft) =>
  pod.containers.flatMap((service) => {
    const isReached = routedNamesOf(service).length > 0 || isOnHost(service);
    const { port } = httpPortOf(service, images.get(service.image), []);
    return isReached && pod.port !== undefined && port !== undefined ? [{ service, port }] : [];
  });

export const routesOf = (draft: AppDraft): Entries =>
  Object.fromEntries(
    otherPagesOf(draft).map(({ service, port }) => [
      `/${toDnsLabel(service.name)}`,
      marked(
        `${service.name} has a port of its own. If browsers need it, write its path as this key, and ${port} as the value`,
      ),
    ]),
  );

/** Whether nothing in the file connects it with another application, so that one may know it by a default name. */
const isUnconnected = ({ pod, pods }: AppDraft): boolean =>
  pods.length > 1 &&
  pods.every((otherPod) => otherPod === pod || otherPod.main.image !== pod.main.image) &&
  pod.callees.length === 0 &&
  pod.main.ports.every(({ onHost }) => onHost === undefined) &&
  pod.hostnames.length === 0;

/** A host for a comment or a question. A program may need its port too, or a whole URL. */
export const withPorts = (host: string, ports: readonly number[]): string =>
  ports.length === 0
    ? host
    : `${host} (with a port or in a URL: ${ports.map((port) => `${host}:${port}`).join(" or ")})`;

/** The question for an application that others may call, and that has no port. */
function missingPortOf(draft: AppDraft): string | undefined {
  const { pod, pods } = draft;
  if (hasCaller(pods, pod.main))
    return "it has no address until you write the port that its callers use";
  if (pod.main.written["network_mode"] === "host") {
    return "it used the network of the host. Write its HTTP port as 'port', and other ports here";
  }
  if (!isUnconnected(draft)) return undefined;
  return `no variable names ${pod.main.name}. If another service knows it by default, write its port here. Then add ${pod.name} to 'calls' of that one, and configure the address ${pod.name}.${pod.name}`;
}

/** No port is opened to the internet unasked: behind a router, a published port of Docker is not public. */
export function portsOf(draft: AppDraft): readonly (Entries | string)[] {
  const { pod, pods } = draft;
  const pages = [pod.port, ...otherPagesOf(draft).map(({ port }) => port)];
  const isHttp = ({ port, protocol }: Port): boolean => pages.includes(port) && protocol === "tcp";
  const own = [pod.main, ...pod.containers].flatMap((service) =>
    service.ports
      .filter((mapping) => !isHttp(mapping) && !(mapping.port === 443 && pod.port !== undefined))
      .map((mapping) => ({ ...mapping, isAsked: mapping.isPublished && !isBackend(service) })),
  );
  // Callers keep the number of the HTTP port, which also leads past the proxy of a login.
  const called = pod.calledPorts.map((port) => ({ port, protocol: "tcp" }) as const);
  const all: readonly (Port & { readonly isAsked?: boolean | undefined })[] = [...called, ...own];
  const unique = new Map(all.map((mapping) => [`${mapping.port}/${mapping.protocol}`, mapping]));
  // `expose` may repeat a published port.
  for (const mapping of own.filter(({ isAsked }) => isAsked))
    unique.set(`${mapping.port}/${mapping.protocol}`, mapping);
  if (pod.port !== undefined && unique.delete("80/tcp") && pod.port !== 80) {
    const fix = "If 80 serves the pages, set 'port: 80'";
    draft.note(pod.main, "ports", `80 is the port of the Service for ${pod.port}. ${fix}`);
  }
  const hasPort = (pod.port ?? pod.portQuestion) !== undefined || unique.size > 0;
  const question = hasPort ? undefined : missingPortOf(draft);
  if (question !== undefined) return [marked(question)];
  if (isUnconnected(draft) && !hasCaller(pods, pod.main)) {
    const address = withPorts(`${pod.name}.${pod.name}`, listenersOf(pod.main, pods));
    const fix = `If one knows it by default, add ${pod.name} to its 'calls', and configure ${address}`;
    draft.note(pod.main, "", `no other service names it. ${fix}`);
  }
  return [...unique.values()].map(({ port, to, protocol, onHost, isAsked }) => ({
    port,
    to,
    protocol: protocol === "udp" ? protocol : undefined,
    publish: isAsked
      ? marked(
          `Docker published it. Write ${onHost === port ? "true" : onHost} for the internet, or for the LAN with 'access: home'; false for other applications only`,
        )
      : undefined,
  }));
}

/** The addresses at which the other services name each service. */
const addressesByService = oncePerObject((pods: readonly Pod[]) => {
  const all = pods.flatMap(membersOf);
  const addresses = pods.flatMap(servicesOfPod).flatMap((caller) => allAddressesOf(caller, all));
  return Map.groupBy(addresses, ({ service }) => service);
});

/** The TCP ports on which a service listens, by the compose file and by its callers. */
export function listenersOf(service: Service, pods: readonly Pod[]): readonly number[] {
  const called = (addressesByService(pods).get(service) ?? []).flatMap(({ port }) => port ?? []);
  const own = service.ports.filter(({ protocol }) => protocol === "tcp").map(({ port }) => port);
  return [...new Set([...own, ...called, ...[usualPortOf(service) ?? []].flat()])];
}

/** The containers of a pod share one address. @returns the marked `port` of each that has the port of another */
export function clashesOf(draft: AppDraft): ReadonlyMap<Service, string> {
  const { pod, pods } = draft;
  const users = new Map<number, Service>(pod.port === undefined ? [] : [[pod.port, pod.main]]);
  if (pod.cache !== undefined) users.set(cachePort, pod.cache);
  const clashes = new Map<Service, string>();
  for (const service of [pod.main, ...pod.containers]) {
    for (const port of listenersOf(service, pods)) {
      const firstUser = users.get(port) ?? service;
      users.set(port, firstUser);
      if (firstUser === service) continue;
      const question = `${firstUser.name} in the same pod listens on ${port} too. Configure another port in ${service.name} and in its callers, and write it here and in 'ports'`;
      clashes.set(service, marked(question));
    }
  }
  for (const service of pod.containers) {
    if (pod.port === undefined || service.image !== pod.main.image) continue;
    const fix = `If it listens on ${pod.port} too, such as for health checks, configure another port`;
    draft.note(service, "", `it has the image and the address of ${pod.main.name}. ${fix}`);
  }
  return clashes;
}
