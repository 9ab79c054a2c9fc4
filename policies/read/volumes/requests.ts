import type { ResourceValidationArgs } from "@pulumi/policy";
import { claimedGib } from "../../../config/model/cost/quantity";
import { classKeys, eachMap, sizePaths } from "../../../config/model/cost/storageClaims";
import { textOrEmpty, valueAt } from "../../../config/base/values";
import { shownResource } from "../../engine/namedResource";
import { oncePerResource } from "../../engine/oncePerResource";
import { collectUnknowns, known, missingIn } from "../../engine/unknown";
import { insideOf } from "../contents/inside";
import { eachObject, type KubernetesObject } from "../kubernetesObjects";
import { operatorClaims } from "../operatorClaims";
import { gibOf, requestedClass } from "../programClaims";
import { releaseOf } from "../releases";
import { unreadInObject, unreadInResource } from "../unreadSources";
import { type ClaimSpec, eachWorkload, manifestWorkloads, specOfClaim } from "../workloads";

/** Equal claims. */
export interface Request extends Pick<ClaimSpec, "name" | "count" | "newTo"> {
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
    claims.map(({ name, spec, count, newTo, isEphemeral }) => () => {
      const storageClass = requestedClass(spec);
      if (storageClass === "" || count === 0) return;
      requests.push({ name, count, newTo, storageClass, gib: known(() => gibOf(spec))?.value });
      if (isEphemeral) doubts.push({ reason: "each new pod gets another volume", storageClass });
    }),
  );
}

/** Finds claims by the keys that most charts and operators use. @param counted the paths of claims that are read already */
function addGuesses(
  { requests }: Requester,
  value: unknown,
  counted: readonly string[] = [],
): void {
  const ofAll = ["storageClass", "defaultStorageClass"].map(
    (key) => known(() => valueAt(value, "global", key))?.value,
  );
  eachMap(value, collectUnknowns, (map, path, count) => {
    const at = (...keys: readonly string[]): unknown => known(() => valueAt(map, ...keys))?.value;
    const name = path.join(".");
    if (at("enabled") === false || at("existingClaim") || counted.includes(name)) return false;
    if (name === "global" || /^(emptyDir|hostPath|nfs)$/.test(textOrEmpty(at("type"))))
      return false;
    const written = classKeys.map((key) => textOrEmpty(at(key))).find(Boolean);
    const isForClaims =
      /(persistence|persistentVolume|Storage|ClaimTemplates?(\.\d+)?\.spec)$/.test(name);
    if (written === undefined && !isForClaims) return true;
    const gib = sizePaths.map((keys) => claimedGib(at(...keys))).find((one) => one !== undefined);
    const storageClass = written ?? [at("className"), ...ofAll].map(textOrEmpty).find(Boolean);
    // By convention, "-" selects no class.
    if (storageClass === "-" || count === 0 || (written ?? gib ?? at("enabled")) === undefined)
      return true;
    // The replicas can share a claim. One that names its class keeps the count of earlier releases.
    requests.push({
      name,
      gib,
      storageClass,
      count: written ? count : 1,
      newTo: written ? "sites" : "all",
    });
    return true;
  });
}

/** @throws for an unknown value, after it has added all that is known */
export function addObject(to: Requester, one: KubernetesObject): void {
  const { kind, object } = one;
  const reason = unreadInObject(one);
  if (reason !== undefined) {
    const ofTenant = (key: string): string =>
      kind === "Namespace"
        ? textOrEmpty(valueAt(object, "metadata", "annotations", `hybrid.cluster/${key}`))
        : "";
    if (ofTenant("storage") !== "0Gi")
      to.doubts.push({ reason, storageClass: ofTenant("storage-class") || undefined });
    addGuesses(to, valueAt(object, "spec"));
  } else if (kind === "PersistentVolumeClaim") {
    addClaims(to, [{ name: "", count: 1, ...specOfClaim(object) }]);
  } else {
    // The count needs no name, which can be unknown.
    const unnamed = Object.create(one, { name: { value: "" } }) as KubernetesObject;
    addClaims(
      to,
      operatorClaims(one) ?? manifestWorkloads(unnamed).flatMap(({ claims }) => claims()),
    );
  }
}

function addResource(to: Requester, resource: ResourceValidationArgs): void {
  const reason = unreadInResource(resource);
  if (reason !== undefined) to.doubts.push({ reason });
  const release = releaseOf(resource);
  if (release === undefined) return;
  const paths = (release.chart?.workloads ?? []).flatMap(
    ({ claim }) => claim?.storageClass.replace(/\.[^.]+$/, "") ?? [],
  );
  collectUnknowns([
    () => {
      addGuesses(to, resource.props["values"], paths);
    },
    () => {
      if (release.chart === undefined) return;
      for (const { name, storageClass } of to.requests)
        to.doubts.push({ reason: `the catalogue does not describe values.${name}`, storageClass });
      eachWorkload(resource, ({ name, claims }) => {
        addClaims(
          to,
          claims().map((claim) => ({ ...claim, name })),
        );
      });
    },
  ]);
}

export const pending: Doubt = {
  reason: "this preview cannot read all its values",
  isPending: true,
};

/** What a resource requests. `requireAll` throws if a value is unknown. */
export const requestersOf = oncePerResource((resource: ResourceValidationArgs) => {
  const { subject } = insideOf(resource) ??
    known(() => releaseOf(resource))?.value ?? { subject: shownResource(resource) };
  const whole: Requester = { subject, requests: [], doubts: [] };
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
      const one = { subject: object.subject, object, requests: [], doubts: [] };
      all.push(one);
      read(one, () => {
        addObject(one, object);
      });
    });
  });
  const matters = (one: Requester): boolean =>
    one.requests.length + one.doubts.length > 0 ||
    isChange(one) ||
    ["StatefulSet", "PersistentVolume"].includes(one.object?.kind ?? "");
  const requireAll = (): void => {
    collectUnknowns(unknowns);
  };
  return { all: all.filter(matters), requireAll };
});
