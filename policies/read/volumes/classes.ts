import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../config/base/values";
import { oncePerResource } from "../../engine/oncePerResource";
import { collectUnknowns, known, unchecked } from "../../engine/unknown";
import { isOfHybrid } from "../ancestry";
import { eachObject } from "../kubernetesObjects";
import { type ClassPlace, eachClass, provisionerPlaces, standardPlaces } from "../programClaims";
import { releaseOf } from "../releases";

/** `elsewhere` has no limit and no price, such as NFS. */
export type Place = ClassPlace | "elsewhere";

interface Declared {
  readonly name: string;
  readonly place?: Place | undefined;
  readonly isDefault?: boolean | undefined;
}

/** The storage classes that a resource creates or changes. */
export const declaredClasses = oncePerResource(
  (resource: ResourceValidationArgs): readonly Declared[] => {
    const all: Declared[] = [];
    eachClass(resource, ({ name, provisioner, isDefault }) => {
      const place = provisionerPlaces[textOrEmpty(provisioner)];
      all.push({ name, isDefault, place: place ?? (provisioner ? "elsewhere" : undefined) });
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
  },
);

export interface StorageClasses {
  readonly places: ReadonlyMap<string, Place>;
  /** Undefined if the program creates none. */
  readonly defaultClass: string | undefined;
  /** False if the program creates its cluster without the driver of Hetzner. */
  readonly canCost: boolean;
  /** Throws if a class is unknown in this preview. */
  readonly requireAll: () => void;
}

/** @param ofHetzner the classes of Hetzner besides those of the program; by default `hcloud-volumes` */
export function storageClassesOf(
  resources: readonly ResourceValidationArgs[],
  ofHetzner?: readonly string[],
): StorageClasses {
  const places = new Map<string, Place>(standardPlaces);
  if (ofHetzner) places.set("hcloud-volumes", "elsewhere");
  const sources = resources.filter((one) => known(() => declaredClasses(one))?.value.length !== 0);
  // Of several default classes, Kubernetes takes the newest. The owner's come after ours.
  const declared = sources
    .toSorted((one, other) => Number(isOfHybrid(other)) - Number(isOfHybrid(one)))
    .flatMap((one) => known(() => declaredClasses(one))?.value ?? []);
  const defaults = new Set<string>();
  for (const { name, place, isDefault } of declared) {
    places.set(name, place ?? places.get(name) ?? "elsewhere");
    if (isDefault !== undefined) defaults[isDefault ? "add" : "delete"](name);
  }
  for (const name of ofHetzner ?? []) places.set(name, "vps");
  const canCost =
    declared.some(({ place }) => place === "vps") ||
    !resources.some(({ type }) => type === resourceType.hybridCluster);
  const requireAll = (): void => {
    collectUnknowns(sources.map((one) => () => void declaredClasses(one)));
  };
  return { places, defaultClass: [...defaults].at(-1), canCost, requireAll };
}

/** Runs a check with the classes that have a place. A standard name keeps its place with any provisioner. */
export function withClassPlaces(
  resources: readonly ResourceValidationArgs[],
  check: (places: ReadonlyMap<string, ClassPlace>, defaultClass: string | undefined) => void,
): void {
  const { places, defaultClass, requireAll } = storageClassesOf(resources);
  const placed = new Map(standardPlaces);
  for (const [name, place] of places) if (place !== "elsewhere") placed.set(name, place);
  collectUnknowns([requireAll, check.bind(undefined, placed, defaultClass)]);
}
