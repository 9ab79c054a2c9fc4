import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
} from "../../base/json";
import type { Pod, Protocol } from "./ciliumPolicies";

/* The pods of rendered objects, and the addresses that their configuration names. */

export interface Port {
  readonly port: number;
  readonly protocol: Protocol;
}

export interface Workload extends Pod {
  /** `<namespace>/<name>` */
  readonly id: string;
  readonly object: JsonObject;
  /** Of its pods. */
  readonly spec: JsonObject;
}

export const namespaceOf = (object: JsonObject): string => textAt(object, "metadata", "namespace");
export const idOf = (object: JsonObject): string =>
  `${namespaceOf(object)}/${textAt(object, "metadata", "name")}`;

export const workloadsIn = (objects: readonly JsonObject[]): readonly Workload[] =>
  objects.flatMap((object) => {
    const owner = object["kind"] === "CronJob" ? objectAt(object, "spec", "jobTemplate") : object;
    const template = objectAt(owner, "spec", "template");
    const [labels, spec] = [objectAt(template, "metadata", "labels"), objectAt(template, "spec")];
    return "containers" in spec
      ? [{ id: idOf(object), namespace: namespaceOf(object), labels, spec, object }]
      : [];
  });

export const servicesIn = (objects: readonly JsonObject[]): readonly JsonObject[] =>
  objects.filter(({ apiVersion, kind }) => apiVersion === "v1" && kind === "Service");

export const containerPortsOf = (spec: JsonObject): readonly JsonObject[] =>
  ["containers", "initContainers"]
    .flatMap((key) => objectsAt(spec, key))
    .flatMap((one) => objectsAt(one, "ports"));

export const protocolOf = (port: JsonObject): Protocol =>
  port["protocol"] === "UDP" ? "UDP" : "TCP";

export const hasLabels = ({ labels }: Pod, wanted: JsonObject): boolean =>
  Object.entries(wanted).every(([key, value]) => labels[key] === value);

export const isBackendOf = (service: JsonObject, pod: Pod): boolean =>
  "selector" in objectAt(service, "spec") &&
  namespaceOf(service) === pod.namespace &&
  hasLabels(pod, objectAt(service, "spec", "selector"));

/** The port of a pod to which the port of a Service leads. */
export function targetOf(servicePort: JsonObject, { spec }: Workload): Port {
  const target = servicePort["targetPort"] ?? servicePort["port"];
  const named = containerPortsOf(spec).find(({ name }) => name === target);
  const port = typeof target === "number" ? target : numberAt(named, "containerPort");
  return { port, protocol: protocolOf(servicePort) };
}

export function textsIn(value: Json | undefined): readonly string[] {
  if (isList(value)) return value.flatMap(textsIn);
  if (isObject(value)) return Object.values(value).flatMap(textsIn);
  return typeof value === "string" ? [value] : [];
}

/** The names of ConfigMaps and Secrets in volumes and variables. */
function sourcesIn(value: Json): readonly string[] {
  if (isList(value)) return value.flatMap(sourcesIn);
  return Object.entries(objectAt(value)).flatMap(([key, inner]) =>
    /^(configMap|secret)/.test(key)
      ? [textAt(inner, "name") || textAt(inner, "secretName")]
      : sourcesIn(inner),
  );
}

/** The texts of a pod, and of the ConfigMaps and Secrets that it names. */
export function configurationOf(
  { spec, namespace }: Workload,
  objects: readonly JsonObject[],
): readonly string[] {
  const sources = sourcesIn(spec);
  const named = objects.filter(
    (one) => namespaceOf(one) === namespace && sources.includes(textAt(one, "metadata", "name")),
  );
  return [...textsIn(spec), ...named.flatMap((one) => textsIn(one["data"] ?? one["stringData"]))];
}

/** A TCP server. */
export interface Address {
  readonly host: string;
  readonly port: number;
  /** Undefined if the host is no Service. */
  readonly service?: JsonObject;
}

const addressPattern =
  /\b(?:(https?|wss):\/\/([a-z\d][a-z\d.-]*)(?![\w.-])|([a-z\d-]+\.[a-z\d-]+\.svc[a-z.]*))(?::(\d+))?/g;

/** The servers that texts name by a URL or by the name of a Service, except for those of the pod itself. */
export function addressesIn(
  texts: readonly string[],
  services: readonly JsonObject[],
): readonly Address[] {
  const found = [...texts.join("\n").matchAll(addressPattern)].flatMap(
    ([, scheme, ofUrl, ofService, written]) => {
      const host = ofUrl ?? ofService ?? "";
      if (!host.includes(".") || /^(127|0)\./.test(host)) return [];
      const id = host.replace(/^([^.]+)\.([^.]+)(\.svc.*)?$/, "$2/$1");
      const service = services.find((one) => idOf(one) === id);
      const ofScheme = scheme === "http" ? 80 : 443;
      const usual =
        scheme === undefined ? numberAt(objectsAt(service, "spec", "ports")[0], "port") : ofScheme;
      return [{ host, port: Number(written ?? usual), ...(service && { service }) }];
    },
  );
  return [...new Map(found.map((one) => [`${one.host}:${one.port}`, one])).values()];
}

/** The servers that the configuration of a workload names, and that its pods call over the pod network. */
export function serversOf(workload: Workload, objects: readonly JsonObject[]): readonly Address[] {
  const ownHosts = objects
    .filter((one) => one["kind"] === "HTTPRoute" && namespaceOf(one) === workload.namespace)
    .flatMap((route) => textsIn(objectAt(route, "spec")["hostnames"]));
  const hasVpn = textsIn(workload.spec).some((text) => text.includes("/gluetun:"));
  // Element's configuration is for the browser.
  const isStatic = workload.namespace === "element";
  const [, name = ""] = workload.id.replace(/-server$/, "").split("/");
  return addressesIn(configurationOf(workload, objects), servicesIn(objects)).filter(
    ({ host, service }) =>
      // An application names its own addresses for its clients.
      service === undefined
        ? !ownHosts.includes(host) && !hasVpn && !isStatic
        : host !== `${name}.${name}`,
  );
}
