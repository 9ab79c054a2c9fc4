import type { ResourceValidationArgs } from "@pulumi/policy";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { textOrEmpty, valueAt } from "../../../base/values";
import { shownResource } from "../../engine/namedResource";
import { collectUnknowns, known } from "../../engine/unknown";
import { insideOf, isBundle, registeredChildren } from "../contents/inside";
import { type Place, type StorageClasses, storageClassesOf } from "./classes";
import { withPatches } from "./patches";
import { type Doubt, type Request, type Requester, requestersOf } from "./requests";
import type { KubernetesObject } from "../kubernetesObjects";

/* The one reader of claims, for the limits, the budget, the printed cost and the plan guard. */

interface Origin {
  /** Its name in messages and exemptions. */
  readonly subject: string;
  readonly resource: ResourceValidationArgs;
  /** Undefined if this preview does not know it. */
  readonly namespace: string | undefined;
}

export type Volumes = Origin & Request & { readonly storageClass: string; readonly place: Place };

/** Volumes that are not counted. */
export interface OpenVolumes extends Origin, Doubt {
  readonly object: KubernetesObject | undefined;
  /** They can be at Hetzner. */
  readonly canCost: boolean;
}

export interface ProgramVolumes {
  readonly counted: readonly Volumes[];
  readonly doubts: readonly OpenVolumes[];
  readonly hetznerClasses: readonly string[];
  /** Throws if a value is unknown in this preview. */
  readonly requireAll: () => void;
}

function requestersAt(
  resource: ResourceValidationArgs,
  resources: readonly ResourceValidationArgs[],
): readonly Requester[] {
  const { type, urn, props } = resource;
  if (insideOf(resource) || !isBundle(resource)) return requestersOf(resource).all;
  if (registeredChildren(urn, resources).length > 0) return [];
  const isRead = type === resourceType.chart || type.includes(":yaml");
  if (isRead && Object.keys(props).length > 0) return requestersOf(resource).all;
  const doubts = [{ reason: "its objects are unknown until the cluster exists" }];
  return [{ subject: shownResource(resource), requests: [], doubts }];
}

function namespaceOf({ object }: Requester, resource: ResourceValidationArgs): string | undefined {
  const written = known(
    () => object?.namespace ?? textOrEmpty(valueAt(resource.props, "namespace")),
  );
  return written && (written.value || "default");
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
type Reading = Pick<ProgramVolumes, "counted" | "doubts">;

/** What decides on the volumes of a request, besides the request. */
interface Surroundings {
  readonly classes: StorageClasses;
  readonly requesters: readonly ProgramRequester[];
}

const placeOfClass = (name: string | undefined, { places }: StorageClasses): Place | undefined =>
  name === undefined ? undefined : places.get(name);

/** The doubts that matter to a limit or to the cost. */
function openDoubts(
  { subject, resource, namespace, object }: ProgramRequester,
  doubts: readonly Doubt[],
  classes: StorageClasses,
): Reading["doubts"] {
  return doubts.flatMap((doubt) => {
    const place = placeOfClass(doubt.storageClass, classes);
    if (place === "elsewhere") return [];
    const canCost = place === undefined ? classes.canCost : place === "vps";
    return { ...doubt, subject, resource, namespace, object, canCost };
  });
}

/** Gives each request its class, its place and its number of new volumes. */
function resolve(requester: ProgramRequester, { classes, requesters }: Surroundings): Reading {
  const { subject, resource, namespace } = requester;
  const counted: Volumes[] = [];
  const doubts = [...requester.doubts];
  for (const request of requester.requests) {
    const usesDefault = request.storageClass === undefined;
    if (usesDefault && isReserved(requester, requesters)) continue;

    const storageClass = request.storageClass ?? classes.defaultClass;
    const place = placeOfClass(storageClass, classes);
    if (storageClass === undefined || place === undefined) {
      const which = storageClass === undefined ? "the default" : "its";
      doubts.push({ reason: `the program does not create ${which} storage class` });
      continue;
    }
    if (request.gib === undefined) {
      doubts.push({ reason: "the size of a claim is unknown", storageClass, isOfSize: true });
    }
    const count = request.count - adoptedBy(requester, request, requesters);
    if (count > 0)
      counted.push({ ...request, subject, resource, namespace, storageClass, place, count });
  }
  return { counted, doubts: openDoubts(requester, doubts, classes) };
}

/** The volumes that Kubernetes creates for a program. */
export function programVolumes(resources: readonly ResourceValidationArgs[]): ProgramVolumes {
  const classes = storageClassesOf(resources);
  const requesters = withPatches(
    resources.flatMap((resource) =>
      requestersAt(resource, resources).map((requester) => ({
        ...requester,
        resource,
        namespace: namespaceOf(requester, resource),
      })),
    ),
  );
  const readings = requesters.map((requester) => resolve(requester, { classes, requesters }));
  const counted = readings.flatMap((reading) => reading.counted);
  const doubts = readings.flatMap((reading) => reading.doubts);
  const hetznerClasses = [...classes.places].flatMap(([name, place]) =>
    place === "vps" ? name : [],
  );
  const requireAll = (): void => {
    collectUnknowns([
      classes.requireAll,
      ...doubts.map(({ resource }) => requestersOf(resource).requireAll),
    ]);
  };
  return { counted, doubts, hetznerClasses, requireAll };
}
