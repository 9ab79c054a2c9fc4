import type { ResourceValidationArgs } from "@pulumi/policy";
import { oncePerObject } from "../../../base/oncePerObject";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../base/values";
import { oncePerResource } from "../../engine/oncePerResource";
import { checkEach, collectUnknowns, known, unchecked } from "../../engine/unknown";
import { isOfHybrid } from "../ancestry";
import { eachObject } from "../kubernetesObjects";
import {
  type ClassPlace,
  eachClass,
  provisionerPlaces,
  requestedClass,
  standardPlaces,
} from "../programClaims";
import { releaseOf } from "../releases";
import { allowanceClasses } from "./allowances";

/** `elsewhere` has no limit and no price, such as NFS. */
export type Place = ClassPlace | "elsewhere";

interface Declared {
  readonly name: string;
  readonly place?: Place | undefined;
  readonly isDefault?: boolean | undefined;
}

/** Undefined for a patch without a provisioner. */
function placeOf(provisioner: unknown): Place | undefined {
  if (!provisioner) return undefined;
  return provisionerPlaces[textOrEmpty(provisioner)] ?? "elsewhere";
}

/** The storage classes that a resource creates or changes. */
const declaredClasses = oncePerResource((resource: ResourceValidationArgs): readonly Declared[] => {
  const all: Declared[] = [];
  eachClass(resource, ({ name, provisioner, isDefault }) => {
    all.push({ name, isDefault, place: placeOf(provisioner) });
  });
  eachObject(resource, ({ kind, object }) => {
    if (kind === "StorageClass" && valueAt(object, "metadata", "name") === undefined)
      throw unchecked(["the name of a storage class can't be known during preview"]);
    if (kind === "PersistentVolume")
      all.push({ name: textOrEmpty(valueAt(object, "spec", "storageClassName")) });
  });
  const release = releaseOf(resource);
  if (release === undefined || release.chart !== undefined) return all;
  // The convention of the charts of provisioners.
  const at = (key: string): unknown => valueAt(resource.props, "values", "storageClass", key);
  if (at("defaultClass") !== true) return all;
  return [{ name: textOrEmpty(at("name")) || release.name, place: "elsewhere", isDefault: true }];
});

export interface StorageClasses {
  readonly places: ReadonlyMap<string, Place>;
  /** Undefined if the program creates none. */
  readonly defaultClass: string | undefined;
  /** False if the program creates its cluster without the driver of Hetzner. */
  readonly canCost: boolean;
  /** Throws if a class is unknown in this preview. */
  readonly requireAll: () => void;
}

/** Undefined if one of them is unknown. */
const knownClasses = (resource: ResourceValidationArgs): readonly Declared[] | undefined =>
  known(() => declaredClasses(resource))?.value;

/** Of several default classes, Kubernetes takes the newest. */
function defaultClassOf(oldestFirst: readonly Declared[]): string | undefined {
  const defaults = new Set<string>();
  for (const { name, isDefault } of oldestFirst) {
    if (isDefault === true) defaults.add(name);
    if (isDefault === false) defaults.delete(name);
  }
  return [...defaults].at(-1);
}

function readClasses(resources: readonly ResourceValidationArgs[]): StorageClasses {
  const sources = resources.filter((resource) => knownClasses(resource)?.length !== 0);
  // The owner's classes are created after ours.
  const declared = sources
    .toSorted((first, second) => Number(isOfHybrid(second)) - Number(isOfHybrid(first)))
    .flatMap((resource) => knownClasses(resource) ?? []);

  const places = new Map<string, Place>(standardPlaces);
  for (const name of allowanceClasses(resources) ?? []) places.set(name, "vps");
  for (const { name, place } of declared)
    places.set(name, place ?? places.get(name) ?? "elsewhere");

  const hasHetznerDriver = declared.some(({ place }) => place === "vps");
  const createsCluster = resources.some(({ type }) => type === resourceType.hybridCluster);
  return {
    places,
    defaultClass: defaultClassOf(declared),
    canCost: hasHetznerDriver || !createsCluster,
    requireAll: () => {
      checkEach(sources, declaredClasses);
    },
  };
}

export const storageClassesOf = oncePerObject(readClasses);

/** Undefined for an existing volume, and for a class outside of the program. */
export const placeOfClaim = (spec: unknown, classes: StorageClasses): Place | undefined =>
  classes.places.get(requestedClass(spec) ?? classes.defaultClass ?? "");

/** Runs a check with the classes that have a place. A standard name keeps its place with any provisioner. */
export function withClassPlaces(
  resources: readonly ResourceValidationArgs[],
  check: (places: ReadonlyMap<string, ClassPlace>, defaultClass: string | undefined) => void,
): void {
  const { places, defaultClass, requireAll } = storageClassesOf(resources);
  const placed = new Map(standardPlaces);
  for (const [name, place] of places) if (place !== "elsewhere") placed.set(name, place);
  collectUnknowns([
    requireAll,
    () => {
      check(placed, defaultClass);
    },
  ]);
}
