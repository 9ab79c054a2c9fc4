import { mayBeHttp } from "../../../platform/apps/model/knownPorts";
import { textOrEmpty, valueAt } from "../../../base/values";
import type { ServiceAddress } from "./addresses";
import { ownHostsOf } from "./ownHosts";
import type { ImageFacts } from "./registry";
import { endsTls, isGluetun, isUsualHttpPort, namedPortsOf, readyMadeOf } from "./roles";
import { asList, type Port, type Service } from "./service";

/* The HTTP port and the host names of an application. */

export interface HttpPort {
  /** Undefined if the compose file names none. */
  readonly port: number | undefined;
  /** Whether only its number, or the kind of program, speaks for it. */
  readonly isGuess: boolean;
  /** Set if only the owner can tell. */
  readonly question?: string;
}

const labelValues = ({ labels }: Service, key: RegExp): readonly string[] =>
  [...labels].flatMap(([name, value]) => (key.test(name) ? value : []));

/** From the labels of Traefik and Caddy, and the variable of nginx-proxy. */
export function routedNamesOf(service: Service): readonly string[] {
  if (service.labels.get("traefik.enable") === "false") return [];
  const rules = labelValues(service, /^traefik\.http\.routers\..*\.rule$/).flatMap((rule) =>
    [...rule.matchAll(/\bHost\(([^)]*)\)/g)].map(([, names = ""]) => names),
  );
  const texts = [...rules, ...labelValues(service, /^caddy(_\d+)?$/)];
  const names = [...texts, service.env.get("VIRTUAL_HOST") ?? ""].join(" ").split(/[\s,`"]+/);
  return [...new Set(names.filter((name) => /^([a-z0-9-]+\.)+[a-z]{2,}$/i.test(name)))];
}

export const hasProxyRules = ({ labels }: Service): boolean =>
  [...labels.keys()].some((key) => /middlewares|basic_?auth|forward_auth/.test(key));

/** The single TCP ports that may serve HTTP. A number that has UDP too belongs to another protocol. */
export const webPortsOf = ({ ports }: Service): readonly Port[] =>
  ports.filter(
    ({ port, to }) =>
      to === undefined &&
      mayBeHttp(port) &&
      !ports.some((mapping) => mapping.port === port && mapping.protocol === "udp"),
  );

export const isOnHost = (service: Service): boolean =>
  webPortsOf(service).some(({ onHost }) => onHost !== undefined);

/** The ports to which the compose file itself sends HTTP. */
function provenPorts(service: Service, calls: readonly ServiceAddress[]): readonly number[] {
  const test = asList(valueAt(service.written, "healthcheck", "test"))
    .map(textOrEmpty)
    .join(" ");
  const localPorts = (text: string): number[] =>
    [...text.matchAll(/http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?/g)].map(
      ([, port = "80"]) => Number(port),
    );
  const ofBrowser = localPorts([...service.env.values()].join(" "));
  return [
    ...localPorts(test),
    ...service.ports.filter(({ onHost = 0 }) => ofBrowser.includes(onHost)).map(({ port }) => port),
    ...calls.flatMap(({ scheme, port = 80 }) => (scheme === "http" ? port : [])),
  ];
}

/** @param calls the addresses with which other services and proxies name it */
export function httpPortOf(
  service: Service,
  image: ImageFacts | undefined,
  calls: readonly ServiceAddress[],
): HttpPort {
  // A host name would make its proxy or its control server public.
  if (isGluetun(service)) return { port: undefined, isGuess: false };
  const [ofProxy] = [
    ...labelValues(service, /^traefik\.http\.services\..*\.server\.port$/),
    ...labelValues(service, /^caddy.*reverse_proxy$/),
    service.env.get("VIRTUAL_PORT") ?? "",
  ].flatMap((text) => /\d+/.exec(text) ?? []);
  if (ofProxy !== undefined) return { port: Number(ofProxy), isGuess: false };

  const own = webPortsOf(service);
  const proven = provenPorts(service, calls);
  const candidates =
    [
      own.filter(({ isPublished }) => isPublished),
      own.filter(({ onHost }) => onHost !== undefined),
      own,
      [...calls.flatMap(({ port }) => port ?? []), ...proven, ...(image?.tcpPorts ?? [])]
        .filter(mayBeHttp)
        .map((port): Port => ({ port, protocol: "tcp" })),
    ].find((ports) => ports.length > 0) ?? [];
  const among = (ports: readonly number[]) =>
    candidates.find((candidate) => ports.includes(candidate.port));
  const usual = candidates.filter(({ port, onHost = port }) =>
    [port, onHost].some(isUsualHttpPort),
  );
  const stated = among(proven) ?? among(namedPortsOf(service));
  const { port } = stated ?? usual[0] ?? candidates[0] ?? {};
  if (port === undefined) return { port, isGuess: false };
  if (endsTls(service)) {
    const question = `it has the ports 80 and 443, but the Gateway ends TLS. Write ${port} if it serves pages there without a redirect to HTTPS. If it is only a proxy, move 'hostname' to the application behind it`;
    return { port, isGuess: true, question };
  }
  if (stated !== undefined) return { port, isGuess: false };
  const choices = [...new Set(usual.map((candidate) => candidate.port))];
  if (choices.length > 1) {
    const question = `write the port that serves its pages: ${choices.join(" or ")}. If it is not ${port}, list ${port} in its place in 'ports'`;
    return { port, isGuess: true, question };
  }
  const isWeb =
    routedNamesOf(service).length > 0 ||
    ownHostsOf(service).length > 0 ||
    readyMadeOf(service) !== undefined;
  const hasUdp = service.ports.some(
    ({ protocol, onHost }) => protocol === "udp" && onHost !== undefined,
  );
  if (isWeb || (usual.length > 0 && !hasUdp)) return { port, isGuess: true };
  const question = `write ${port} if the program always serves HTTP there. The pod restarts while its first TCP port is closed. Otherwise remove 'port', and for another protocol add {port: ${port}, publish: true} to 'ports'`;
  return { port, isGuess: true, question };
}

/** The host names of an entry: that which the program already has below the domain, or else a new one. */
export function entryHostnames(
  service: Service,
  name: string,
  domain: string | undefined,
): readonly string[] {
  if (domain === undefined) return routedNamesOf(service);
  const own = [...ownHostsOf(service), ...routedNamesOf(service)];
  return [own.find((host) => `.${host}`.endsWith(`.${domain}`)) ?? `${name}.${domain}`];
}
