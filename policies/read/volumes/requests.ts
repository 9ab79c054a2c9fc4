import type { ResourceValidationArgs } from "@pulumi/policy";
import { claimedGib } from "../../../config/model/cost/quantity";
import { classKeys, eachMap, sizePaths } from "../../../config/model/cost/storageClaims";
import { textOrEmpty, valueAt } from "../../../base/values";
import { oncePerResource } from "../../engine/oncePerResource";
import { collectUnknowns, known, missingIn } from "../../engine/unknown";
import { eachObject, type KubernetesObject } from "../kubernetesObjects";
import { operatorClaims } from "../operatorClaims";
import { gibOf, requestedClass } from "../programClaims";
import { releaseOf, subjectOf } from "../releases";
import { unreadInObject, unreadInResource } from "../unreadSources";
import { type ClaimSpec, eachWorkload, manifestWorkloads, specOfClaim } from "../workloads";

/** Equal claims. */
export interface Request extends Pick<ClaimSpec, "name" | "count" | "isEphemeral"> {
  /** Undefined for the default class. */
  readonly storageClass: string | undefined;
  /** Of one claim; undefined if it is unknown. */
  readonly gib: number | undefined;
}

/** Why there can be more volumes than the requests. */
export interface Doubt {
  readonly reason: string;
  /** Of these volumes, if it is known. */
  readonly storageClass?: string | undefined;
  /** The update knows the value. */
  readonly isPending?: boolean;
  /** The volumes are counted, and only their size is unknown. */
  readonly isOfSize?: boolean;
}

/** An object, a release or another resource that can make Kubernetes create volumes. */
export interface Requester {
  readonly subject: string;
  readonly object?: KubernetesObject;
  readonly requests: Request[];
  readonly doubts: Doubt[];
}

/** Whether it changes the claims of another object. */
export const isChange = ({ object }: Requester): boolean =>
  object?.isPatch === true || object?.kind === "HorizontalPodAutoscaler";

function addClaims({ requests, doubts }: Requester, claims: readonly ClaimSpec[]): void {
  collectUnknowns(
    claims.map(({ name, spec, count, isEphemeral = false }) => () => {
      const storageClass = requestedClass(spec);
      if (storageClass === "" || count === 0) return;
      const gib = known(() => gibOf(spec))?.value;
      requests.push({ name, count, storageClass, gib, isEphemeral });
      if (isEphemeral) doubts.push({ reason: "each new pod gets another volume", storageClass });
    }),
  );
}

/** Reads a value below a map of a chart's values; undefined if it is unknown. */
type MapReader = (...keys: readonly string[]) => unknown;

/** The ends of the paths at which charts describe a claim. */
const claimPath = /(persistence|persistentVolume|Storage|ClaimTemplates?(\.\d+)?\.spec)$/;
const typesWithoutClaim = ["emptyDir", "hostPath", "nfs"];

/** Whether a map rules out a new claim, also for the maps in it. */
function rulesOutClaims(read: MapReader): boolean {
  if (read("enabled") === false || read("existingClaim")) return true;
  return typesWithoutClaim.includes(textOrEmpty(read("type")));
}

/** @param globalClasses what the chart's `global` names as the class of all claims */
function guessedRequest(
  read: MapReader,
  path: string,
  replicas: number,
  globalClasses: readonly unknown[],
): Request | undefined {
  const ownClass = classKeys.map((key) => textOrEmpty(read(key))).find(Boolean);
  if (ownClass === undefined && !claimPath.test(path)) return undefined;

  const gib = sizePaths.map((keys) => claimedGib(read(...keys))).find((size) => size !== undefined);
  const statesClaim = (ownClass ?? gib ?? read("enabled")) !== undefined;
  if (!statesClaim || replicas === 0) return undefined;

  const storageClass =
    ownClass ?? [read("className"), ...globalClasses].map(textOrEmpty).find(Boolean);
  // By convention, "-" selects no class.
  if (storageClass === "-") return undefined;
  // A volume with a limit or a price has one writer, so each replica needs its own.
  return { name: path, gib, storageClass, count: replicas };
}

/**
 * Finds claims in the values of a chart that is not rendered, by the keys that most charts use.
 *
 * @param counted the paths of claims that are read already
 */
function addGuesses({ requests }: Requester, value: unknown, counted: readonly string[]): void {
  const globalClasses = ["storageClass", "defaultStorageClass"].map(
    (key) => known(() => valueAt(value, "global", key))?.value,
  );
  eachMap(value, collectUnknowns, (map, keys, replicas) => {
    const read: MapReader = (...below) => known(() => valueAt(map, ...below))?.value;
    const path = keys.join(".");
    if (path === "global" || counted.includes(path) || rulesOutClaims(read)) return false;
    const request = guessedRequest(read, path, replicas, globalClasses);
    if (request !== undefined) requests.push(request);
    return true;
  });
}

function claimsOf(manifest: KubernetesObject): readonly ClaimSpec[] {
  if (manifest.kind === "PersistentVolumeClaim") {
    return [{ name: "", count: 1, spec: specOfClaim(manifest.object) }];
  }
  // The count needs no name, which can be unknown.
  const unnamed = Object.create(manifest, { name: { value: "" } }) as KubernetesObject;
  return operatorClaims(manifest) ?? manifestWorkloads(unnamed).flatMap(({ claims }) => claims());
}

/** @throws for an unknown value, after it has added all that is known */
export function addObject(to: Requester, manifest: KubernetesObject): void {
  const reason = unreadInObject(manifest);
  if (reason === undefined) addClaims(to, claimsOf(manifest));
  // The namespace of a tenant has an allowance, and claims nothing itself.
  else if (manifest.kind !== "Namespace") to.doubts.push({ reason });
}

const parentPath = (path: string): string => path.replace(/\.[^.]+$/, "");

function addResource(to: Requester, resource: ResourceValidationArgs): void {
  const reason = unreadInResource(resource);
  if (reason !== undefined) to.doubts.push({ reason });
  const release = releaseOf(resource);
  if (release === undefined) return;
  const describedPaths = (release.chart?.workloads ?? []).flatMap(({ claim }) =>
    claim ? [parentPath(claim.storageClass)] : [],
  );
  const guessClaims = (): void => {
    addGuesses(to, resource.props["values"], describedPaths);
  };
  const addDescribedClaims = (): void => {
    if (release.chart === undefined) return;
    // So far, the requests are the guesses.
    for (const { name, storageClass } of to.requests) {
      to.doubts.push({ reason: `the catalogue does not describe values.${name}`, storageClass });
    }
    eachWorkload(resource, ({ name, claims }) => {
      const named = claims().map((claim) => ({ ...claim, name }));
      addClaims(to, named);
    });
  };
  collectUnknowns([guessClaims, addDescribedClaims]);
}

export const pending: Doubt = {
  reason: "this preview cannot read all its values",
  isPending: true,
};

/** Whether it requests volumes, or can change what others request. */
function matters(requester: Requester): boolean {
  const { requests, doubts, object } = requester;
  if (requests.length > 0 || doubts.length > 0 || isChange(requester)) return true;
  return object?.kind === "StatefulSet" || object?.kind === "PersistentVolume";
}

/** What a resource requests. `requireAll` throws if a value is unknown. */
export const requestersOf = oncePerResource((resource: ResourceValidationArgs) => {
  const whole: Requester = { subject: subjectOf(resource), requests: [], doubts: [] };
  const all = [whole];
  const unknowns: (() => never)[] = [];
  const read = (to: Requester, add: () => void): void => {
    try {
      add();
    } catch (error) {
      if (missingIn(error) === undefined) throw error;
      to.doubts.push(pending);
      unknowns.push(() => {
        throw error;
      });
    }
  };
  read(whole, () => {
    addResource(whole, resource);
    eachObject(resource, (object) => {
      const part: Requester = { subject: object.subject, object, requests: [], doubts: [] };
      all.push(part);
      read(part, () => {
        addObject(part, object);
      });
    });
  });
  const requireAll = (): void => {
    collectUnknowns(unknowns);
  };
  return { all: all.filter(matters), requireAll };
});
