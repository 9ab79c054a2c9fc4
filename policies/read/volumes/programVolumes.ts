import type { ResourceValidationArgs } from "@pulumi/policy";
import type { CostItems } from "../../../config/model/cost/hetznerBillables";
import { volumeGb } from "../../../config/model/cost/quantity";
import { sum } from "../../../config/base/sum";
import type { StatedVolumes } from "../../../config/sections/policy";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { valueAt } from "../../../config/base/values";
import { stableSubject } from "../../engine/generatedNames";
import { shownResource } from "../../engine/namedResource";
import { collectUnknowns, known } from "../../engine/unknown";
import { insideOf, isBundle, registeredChildren } from "../contents/inside";
import { type Place, type StorageClasses, storageClassesOf } from "./classes";
import { withPatches } from "./patches";
import { type Doubt, type Request, type Requester, requestersOf } from "./requests";
import type { KubernetesObject } from "../kubernetesObjects";

/* The one reader of claims, for the limits, the budget, the printed cost and the plan guard. */

interface Origin {
  /** Its name in messages and in `hybrid:policy.volumes`. */
  readonly subject: string;
  readonly resource: ResourceValidationArgs;
}

export type Volumes = Origin & Request & { readonly place: Place };

export interface ProgramVolumes {
  readonly counted: readonly Volumes[];
  /** `canCost`: the volumes can be at Hetzner. */
  readonly doubts: readonly (Origin & Doubt & { readonly canCost: boolean })[];
  /** Throws if a value is unknown in this preview. */
  readonly requireAll: () => void;
}

/** An entry of `hybrid:policy.volumes` lists the volumes of all objects of a chart. */
function asOneIfStated(
  subject: string,
  all: readonly Requester[],
  stated: readonly StatedVolumes[],
): readonly Requester[] {
  const doubts = all.flatMap((requester) => requester.doubts);
  if (doubts.length === 0 || statedFor(subject, stated).length === 0) return all;
  return [{ subject, doubts, requests: all.flatMap(({ requests }) => requests) }];
}

export const statedFor = (
  subject: string,
  stated: readonly StatedVolumes[],
): readonly StatedVolumes[] =>
  stated.filter(({ resource }) => stableSubject(resource) === stableSubject(subject));

function requestersAt(
  resource: ResourceValidationArgs,
  resources: readonly ResourceValidationArgs[],
  stated: readonly StatedVolumes[],
): readonly Requester[] {
  const { type, urn, props } = resource;
  const inside = insideOf(resource);
  if (inside) {
    return asOneIfStated(inside.subject, requestersOf(resource).all, stated);
  }
  if (!isBundle(resource)) return requestersOf(resource).all;
  if (registeredChildren(urn, resources).length > 0) return [];
  const isRead = type === resourceType.chart || type.includes(":yaml");
  if (isRead && Object.keys(props).length > 0) return requestersOf(resource).all;
  const doubts = [{ reason: "its objects are unknown until the cluster exists" }];
  return [{ subject: shownResource(resource), requests: [], doubts }];
}

function refersTo(volume: KubernetesObject, claim: KubernetesObject): boolean {
  const claimRef = valueAt(volume.object, "spec", "claimRef");
  return (
    valueAt(claimRef, "name") === claim.name &&
    valueAt(claimRef, "namespace") === (claim.namespace || "default")
  );
}

/** A PersistentVolume with a `claimRef` binds to that claim, which then gets none of the default class. */
function isReserved({ object: claim }: Requester, all: readonly Requester[]): boolean {
  if (claim?.kind !== "PersistentVolumeClaim") return false;
  return all.some(
    ({ object: volume }) =>
      volume?.kind === "PersistentVolume" && known(() => refersTo(volume, claim))?.value,
  );
}

/** The name of a claim of a StatefulSet: `<template>-<set>`, and the ordinal. */
const claimOfSet = /^(.*)-(\d+)$/;

/** A StatefulSet takes the existing claims that have its names. Returns their number. */
function adoptedBy(
  { object: set }: Requester,
  { name, count }: Request,
  all: readonly Requester[],
): number {
  if (set?.kind !== "StatefulSet") return 0;
  const isAdopted = ({ object: claim }: Requester): boolean => {
    if (claim?.kind !== "PersistentVolumeClaim" || claim.namespace !== set.namespace) return false;
    const [, prefix, ordinal] = claimOfSet.exec(claim.name) ?? [];
    const firstOrdinal = Number(valueAt(set.object, "spec", "ordinals", "start") ?? 0);
    const index = Number(ordinal) - firstOrdinal;
    return prefix === `${name}-${set.name}` && index >= 0 && index < count;
  };
  return all.filter((requester) => known(() => isAdopted(requester))?.value).length;
}

type ProgramRequester = Origin & Requester;
type Reading = Omit<ProgramVolumes, "requireAll">;

/** What decides on the volumes of a request, besides the request. */
interface Surroundings {
  readonly classes: StorageClasses;
  readonly requesters: readonly ProgramRequester[];
}

const placeOfClass = (name: string | undefined, { places }: StorageClasses): Place | undefined =>
  name === undefined ? undefined : places.get(name);

/** The doubts that matter to a limit or to the cost. */
function openDoubts(
  { subject, resource }: Origin,
  doubts: readonly Doubt[],
  classes: StorageClasses,
): Reading["doubts"] {
  return doubts.flatMap((doubt) => {
    const place = placeOfClass(doubt.storageClass, classes);
    if (place === "elsewhere") return [];
    const canCost = place === undefined ? classes.canCost : place === "vps";
    return { ...doubt, subject, resource, canCost };
  });
}

/** Gives each request its class, its place and its number of new volumes. */
function resolve(requester: ProgramRequester, { classes, requesters }: Surroundings): Reading {
  const { subject, resource } = requester;
  const counted: Volumes[] = [];
  const doubts = [...requester.doubts];
  for (const request of requester.requests) {
    const usesDefault = request.storageClass === undefined;
    if (usesDefault && isReserved(requester, requesters)) continue;

    const storageClass = request.storageClass ?? classes.defaultClass;
    const place = placeOfClass(storageClass, classes);
    if (place === undefined) {
      const which = storageClass === undefined ? "the default" : "its";
      doubts.push({ reason: `the program does not create ${which} storage class` });
      continue;
    }
    if (request.gib === undefined) {
      doubts.push({ reason: "the size of a claim is unknown", storageClass, isOfSize: true });
    }
    const count = request.count - adoptedBy(requester, request, requesters);
    if (count > 0) counted.push({ ...request, subject, resource, storageClass, place, count });
  }
  return { counted, doubts: openDoubts(requester, doubts, classes) };
}

/** The requester with its entries of `hybrid:policy.volumes` in place of its requests, unless they state too little. */
function asStated(
  requester: ProgramRequester,
  entries: readonly StatedVolumes[],
  { defaultClass }: StorageClasses,
): ProgramRequester {
  const withClass = requester.requests.filter(({ storageClass }) => storageClass !== undefined);
  const requestedGib = sum(withClass.map(({ gib = 0 }) => gib));
  const statedGib = sum(entries.map(({ count, sizeGiB = 0 }) => count * sizeGiB));
  if (statedGib < requestedGib) {
    return { ...requester, doubts: [{ reason: "it requests more than is stated" }] };
  }
  const requests = entries
    .filter(({ count }) => count > 0)
    .map(({ count, sizeGiB, storageClass = defaultClass }): Request => ({
      name: "",
      count,
      gib: sizeGiB,
      storageClass,
    }));
  return { ...requester, requests, doubts: [] };
}

/**
 * The volumes that Kubernetes creates for a program.
 *
 * @param stated they replace the reading of a subject that is in doubt
 * @param ofHetzner the classes of Hetzner besides those of the program
 */
export function programVolumes(
  resources: readonly ResourceValidationArgs[],
  stated: readonly StatedVolumes[],
  ofHetzner?: readonly string[],
): ProgramVolumes {
  const classes = storageClassesOf(resources, ofHetzner);
  const requesters = withPatches(
    resources.flatMap((resource) =>
      requestersAt(resource, resources, stated).map((requester) => ({ ...requester, resource })),
    ),
  );
  const readings = requesters.map((requester) => {
    const reading = resolve(requester, { classes, requesters });
    const entries = statedFor(requester.subject, stated);
    if (reading.doubts.length === 0 || entries.length === 0) return reading;
    return resolve(asStated(requester, entries, classes), { classes, requesters });
  });
  const counted = readings.flatMap((reading) => reading.counted);
  const doubts = readings.flatMap((reading) => reading.doubts);
  const requireAll = (): void => {
    collectUnknowns([
      classes.requireAll,
      ...doubts.map(({ resource }) => requestersOf(resource).requireAll),
    ]);
  };
  return { counted, doubts, requireAll };
}

function costItemsOf({ resource, count, gib }: Volumes): CostItems {
  const name = count === 1 ? `of ${resource.name}` : `of ${resource.name} ×${count}`;
  const sizeGb = gib === undefined ? undefined : volumeGb(`${Math.ceil(gib)}Gi`);
  if (sizeGb === undefined) return { billables: [], unknown: [`size of the volume ${name}`] };
  return { billables: [{ kind: "volume", name, sizeGb: sizeGb * count }], unknown: [] };
}

/** The items of the bill for the volumes at Hetzner. */
export function volumeCosts({ counted, doubts }: Reading): readonly CostItems[] {
  const atHetzner = counted.filter(({ place }) => place === "vps");
  // A volume without a size has an item of its own.
  const uncounted = doubts
    .filter(({ canCost, isOfSize }) => canCost && !isOfSize)
    .map(({ resource }) => `volumes that ${resource.name} may claim`);
  return [...atHetzner.map(costItemsOf), { billables: [], unknown: [...new Set(uncounted)] }];
}
