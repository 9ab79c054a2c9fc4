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
import { type Place, storageClassesOf } from "./classes";
import { withPatches } from "./patches";
import { type Doubt, type Request, type Requester, requestersOf } from "./requests";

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

/** Earlier releases did not count the claims inside of a chart or a directory, nor those in the values of a `Chart`. */
function requestersInside(
  resource: ResourceValidationArgs,
  isRendered: boolean,
): readonly Requester[] {
  const { all } = requestersOf(resource);
  if (!isRendered && resource.type === resourceType.release) return all;
  return all.map((requester) => ({
    ...requester,
    requests: requester.requests.map((request) => ({ ...request, newTo: "all" })),
  }));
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
  if (inside)
    return asOneIfStated(inside.subject, requestersInside(resource, inside.isRendered), stated);
  if (!isBundle(resource)) return requestersOf(resource).all;
  if (registeredChildren(urn, resources).length > 0) return [];
  const isRead = type === resourceType.chart || type.includes(":yaml");
  if (isRead && Object.keys(props).length > 0) return requestersOf(resource).all;
  const doubts = [{ reason: "its objects are unknown until the cluster exists" }];
  return [{ subject: shownResource(resource), requests: [], doubts }];
}

/** A PersistentVolume with a `claimRef` binds to that claim, which then gets none of the default class. */
const isReserved = ({ object: claim }: Requester, all: readonly Requester[]): boolean =>
  claim?.kind === "PersistentVolumeClaim" &&
  all.some(({ object: volume }) => {
    const at = (key: string): unknown => valueAt(volume?.object, "spec", "claimRef", key);
    const isOwn = (): boolean =>
      at("name") === claim.name && at("namespace") === (claim.namespace || "default");
    return volume?.kind === "PersistentVolume" && known(isOwn)?.value;
  });

/** A StatefulSet takes the existing claims that have its names. */
function adoptedBy(
  { object: set }: Requester,
  { name, count }: Request,
  all: readonly Requester[],
): number {
  if (set?.kind !== "StatefulSet") return 0;
  const isAdopted = ({ object: claim }: Requester): boolean => {
    if (claim?.kind !== "PersistentVolumeClaim" || claim.namespace !== set.namespace) return false;
    const [, prefix, ordinal] = /^(.*)-(\d+)$/.exec(claim.name) ?? [];
    const index = Number(ordinal) - Number(valueAt(set.object, "spec", "ordinals", "start") ?? 0);
    return prefix === `${name}-${set.name}` && index >= 0 && index < count;
  };
  return all.filter((one) => known(() => isAdopted(one))?.value).length;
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
  const resolve = (requester: Origin & Requester) => {
    const { subject, resource } = requester;
    const doubts = [...requester.doubts];
    const counted = requester.requests.flatMap((request): readonly Volumes[] => {
      if (request.storageClass === undefined && isReserved(requester, requesters)) return [];
      const { storageClass = classes.defaultClass, gib } = request;
      const place = classes.places.get(storageClass ?? "-");
      if (place === undefined) {
        const what = storageClass === undefined ? "the default" : "its";
        doubts.push({ reason: `the program does not create ${what} storage class` });
        return [];
      }
      if (gib === undefined) doubts.push({ reason: unsized, storageClass });
      const count = request.count - adoptedBy(requester, request, requesters);
      const newTo = request.storageClass === undefined ? "all" : request.newTo;
      return count > 0
        ? [{ ...request, subject, resource, storageClass, place, count, newTo }]
        : [];
    });
    const open = doubts.flatMap((doubt) => {
      const place = classes.places.get(doubt.storageClass ?? "-");
      const canCost = place === undefined ? classes.canCost : place === "vps";
      return place === "elsewhere" ? [] : { ...doubt, subject, resource, canCost };
    });
    return { counted, doubts: open };
  };
  const readings = requesters.map((requester) => {
    const [read, own] = [resolve(requester), statedFor(requester.subject, stated)];
    if (read.doubts.length === 0 || own.length === 0) return read;
    const named = requester.requests.filter(({ storageClass }) => storageClass !== undefined);
    const statedGib = sum(own.map(({ count, sizeGiB = 0 }) => count * sizeGiB));
    if (statedGib < sum(named.map(({ gib = 0 }) => gib)))
      return resolve({ ...requester, doubts: [{ reason: "it requests more than is stated" }] });
    const newTo: Request["newTo"] = named.length > 0 ? "sites" : "all";
    const requests = own
      .filter(({ count }) => count > 0)
      .map(({ count, sizeGiB: gib, storageClass = classes.defaultClass }) => ({
        name: "",
        newTo,
        count,
        gib,
        storageClass,
      }));
    return resolve({ ...requester, requests, doubts: [] });
  });
  const doubts = readings.flatMap((one) => one.doubts);
  const requireAll = (): void => {
    collectUnknowns([
      classes.requireAll,
      ...doubts.map(({ resource }) => requestersOf(resource).requireAll),
    ]);
  };
  return { counted: readings.flatMap((one) => one.counted), doubts, requireAll };
}

const unsized = "the size of a claim is unknown";

/** The items of the bill for the volumes at Hetzner. */
export const volumeCosts = ({
  counted,
  doubts,
}: Omit<ProgramVolumes, "requireAll">): readonly CostItems[] => [
  ...counted
    .filter(({ place }) => place === "vps")
    .map(({ resource, count, gib }): CostItems => {
      const name = `of ${resource.name}${count === 1 ? "" : ` ×${count}`}`;
      const sizeGb = gib === undefined ? undefined : volumeGb(`${Math.ceil(gib)}Gi`);
      return sizeGb === undefined
        ? { billables: [], unknown: [`size of the volume ${name}`] }
        : { billables: [{ kind: "volume", name, sizeGb: sizeGb * count }], unknown: [] };
    }),
  {
    billables: [],
    unknown: [
      ...new Set(
        doubts
          .filter(({ canCost, reason }) => canCost && reason !== unsized)
          .map(({ resource }) => `volumes that ${resource.name} may claim`),
      ),
    ],
  },
];
