import type { ResourceValidationArgs } from "@pulumi/policy";
import { isRecord, valueAt, valueAtPath } from "../../base/values";
import { known } from "../engine/unknown";
import { eachObject, type KubernetesObject } from "./kubernetesObjects";
import { releaseOf } from "./releases";

/** A Service that can have the type LoadBalancer. Its functions throw while a value is unknown. */
export interface LoadBalancerService {
  readonly subject: string;
  readonly urn: string;
  /** Whether it has that type, and no `loadBalancerClass`: a cloud controller leaves a class to others. */
  readonly isForDefaultController: () => boolean;
  readonly annotation: (key: string) => unknown;
}

/** Paths below a value of a chart at which a Service gets the type LoadBalancer. */
export function loadBalancerPaths(
  value: unknown,
  path: readonly string[] = [],
): readonly (readonly string[])[] {
  if (!isRecord(value)) return [];
  return Object.keys(value).flatMap((key) => {
    // An unknown value is an output of a resource, not a Service type.
    const child = known(() => value[key])?.value;
    const at = [...path, key];
    const isType = /^(?:type|serviceType)$/.test(key) && child === "LoadBalancer";
    return isType ? [at] : loadBalancerPaths(child, at);
  });
}

/** The Services of a chart that is not rendered. Charts have their other settings beside the type. */
function servicesInValues(resource: ResourceValidationArgs): readonly LoadBalancerService[] {
  const release = releaseOf(resource);
  if (release === undefined) return [];
  const values = release.value("");
  return loadBalancerPaths(values).map((path) => {
    const beside = (...keys: readonly string[]): unknown =>
      valueAtPath(values, [...path.slice(0, -1), ...keys]);
    const annotations = path.at(-1) === "type" ? "annotations" : "serviceAnnotations";
    return {
      subject: `${release.subject}, values.${path.join(".")}`,
      urn: resource.urn,
      isForDefaultController: () => beside("enabled") !== false && !beside("loadBalancerClass"),
      annotation: (key) => beside(annotations, key),
    };
  });
}

interface Declaration {
  readonly service: KubernetesObject;
  readonly urn: string;
}

/** One Service with its patches, whose fields win. */
function mergedService(declarations: readonly Declaration[]): LoadBalancerService {
  const ordered = declarations.toSorted(
    (first, second) => Number(second.service.isPatch) - Number(first.service.isPatch),
  );
  const field = (...path: readonly string[]): unknown =>
    ordered
      .map(({ service }) => valueAt(service.object, ...path))
      .find((value) => value !== undefined);
  return {
    subject: ordered[0]?.service.subject ?? "",
    urn: ordered[0]?.urn ?? "",
    isForDefaultController: () =>
      field("spec", "type") === "LoadBalancer" && !field("spec", "loadBalancerClass"),
    annotation: (key) => field("metadata", "annotations", key),
  };
}

/** The Services of a program: as objects, also inside of charts and YAML, and as values of charts. */
export function loadBalancerServices(
  inputs: readonly ResourceValidationArgs[],
): readonly LoadBalancerService[] {
  const declarations: Declaration[] = [];
  for (const resource of inputs) {
    known(() => {
      eachObject(resource, (service) => {
        if (service.kind === "Service" && service.group === "")
          declarations.push({ service, urn: resource.urn });
      });
    });
  }
  const patches = declarations.filter(({ service }) => service.isPatch);
  const services = declarations.filter(({ service }) => !service.isPatch);
  const target = ({ service }: Declaration): string => service.subject.replace("'default/", "'");
  const patchesOf = (name: string): readonly Declaration[] =>
    patches.filter((patch) => target(patch) === name);
  const declared = new Set(services.map(target));
  const foreign = new Set(patches.map(target).filter((name) => !declared.has(name)));
  return [
    // Two Services can have one subject, if their namespaces are unknown or come from their releases.
    ...services.map((own) => mergedService([own, ...patchesOf(target(own))])),
    ...[...foreign].map((name) => mergedService(patchesOf(name))),
    ...inputs.flatMap((resource) => known(() => servicesInValues(resource))?.value ?? []),
  ];
}
