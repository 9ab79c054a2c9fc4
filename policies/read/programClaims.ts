import type { ResourceValidationArgs } from "@pulumi/policy";
import { oncePerObject } from "../../base/oncePerObject";
import type { Chart } from "../../catalog";
import { claimedGib } from "../../config/model/cost/quantity";
import {
  csiDrivers,
  hcloudStorageClass,
  machineProvisioner,
} from "../../config/model/storage/volumeClasses";
import { eachObject, type KubernetesObject, objectsOf } from "./kubernetesObjects";
import { type Release, releaseOf } from "./releases";
import { checkEach, collectUnknowns, known } from "../engine/unknown";
import { elementReaders, isRecord, lazyRecord, toText, valueAt } from "../../base/values";
import { type ClaimSpec, eachWorkload, specOfClaim, type Workload } from "./workloads";

/** A claim of the program. */
export interface ProgramClaim extends ClaimSpec {
  /** Its name in messages and exemptions. */
  readonly subject: string;
  readonly urn: string;
  readonly resource: ResourceValidationArgs;
  /** The workload that creates it; undefined for a PersistentVolumeClaim. */
  readonly workload: Workload | undefined;
}

/** Calls `visit` for every claim of a resource. */
export function eachClaim(
  resource: ResourceValidationArgs,
  visit: (claim: ProgramClaim) => void,
): void {
  const { urn } = resource;
  collectUnknowns([
    () => {
      eachObject(resource, (manifest) => {
        if (manifest.kind !== "PersistentVolumeClaim" || manifest.isPatch) return;
        const { name, subject, object } = manifest;
        visit({
          name,
          spec: specOfClaim(object),
          count: 1,
          subject,
          urn,
          resource,
          workload: undefined,
        });
      });
    },
    () => {
      eachWorkload(resource, (workload) => {
        for (const claim of workload.claims()) {
          visit({
            ...claim,
            urn,
            resource,
            workload,
            subject: `${workload.subject} claim '${claim.name}'`,
          });
        }
      });
    },
  ]);
}

const claimObjects = oncePerObject((resources: readonly ResourceValidationArgs[]) =>
  resources.flatMap((resource) => objectsOf(resource, ["PersistentVolumeClaim"])),
);

/** Claims that the pods of a workload mount by name; without a spec where the program does not create them. */
export function mountedClaims(
  workload: Workload,
  resources: readonly ResourceValidationArgs[],
): readonly { readonly name: string; readonly spec: unknown }[] {
  const names = elementReaders(valueAt(workload.podSpec, "volumes")).flatMap((read) => {
    const name = valueAt(read(), "persistentVolumeClaim", "claimName");
    return name === undefined ? [] : [toText(name)];
  });
  if (names.length === 0) return [];
  const made = claimObjects(resources);
  // An unknown namespace counts as the same one.
  const namespace = known(workload.namespace)?.value;
  const isInSameNamespace = (claim: KubernetesObject): boolean => {
    if (namespace === undefined) return true;
    const claimNamespace = known(() => claim.namespace)?.value;
    return claimNamespace === undefined || claimNamespace === namespace;
  };
  return names.map((name) => {
    const claim = made.find((candidate) => candidate.name === name && isInSameNamespace(candidate));
    return { name, spec: claim && specOfClaim(claim.object) };
  });
}

/** Calls `visit` for every claim of the program. */
export function eachProgramClaim(
  resources: readonly ResourceValidationArgs[],
  visit: (claim: ProgramClaim) => void,
): void {
  checkEach(resources, (resource) => {
    eachClaim(resource, visit);
  });
}

/** Calls `visit` for every claim of the program with each workload that mounts it. */
export function eachMount(
  resources: readonly ResourceValidationArgs[],
  visit: (workload: Workload, claim: string, spec: unknown, urn: string) => void,
): void {
  collectUnknowns(
    resources.flatMap((resource) => [
      () => {
        eachClaim(resource, ({ workload, name, spec, urn }) => {
          if (workload !== undefined) visit(workload, name, spec, urn);
        });
      },
      () => {
        eachWorkload(resource, (workload) => {
          for (const { name, spec } of mountedClaims(workload, resources)) {
            if (spec !== undefined) visit(workload, name, spec, resource.urn);
          }
        });
      },
    ]),
  );
}

/** Storage class of a claim; undefined without one. */
export function classOf(spec: unknown): string | undefined {
  const name = valueAt(spec, "storageClassName");
  return typeof name === "string" && name !== "" ? name : undefined;
}

/** The class that a claim asks for: undefined for the default one, and "" if it takes an existing volume. */
export function requestedClass(spec: unknown): string | undefined {
  const name = classOf(spec);
  if (name !== undefined) return name;
  const takesExistingVolume =
    (valueAt(spec, "storageClassName") ?? valueAt(spec, "volumeName")) !== undefined;
  return takesExistingVolume ? "" : undefined;
}

/** Size of a claim in GiB; undefined without one. */
export function gibOf(spec: unknown): number | undefined {
  return claimedGib(valueAt(spec, "resources", "requests", "storage"));
}

/** Place of a volume: a site, or the disk of its pod's node. */
export type ClassPlace = "vps" | "home" | "node";

/** Place of the volumes by provisioner. */
export const provisionerPlaces: Readonly<Record<string, ClassPlace>> = {
  [csiDrivers.vps]: "vps",
  [csiDrivers.home]: "home",
  [machineProvisioner]: "home",
  "rancher.io/local-path": "node",
};

export const isOfHetzner = (provisioner: unknown): boolean =>
  provisionerPlaces[toText(provisioner)] === "vps";

/** A storage class of the program. */
export interface MadeClass {
  readonly name: string;
  readonly subject: string;
  readonly provisioner: unknown;
  readonly reclaimPolicy: unknown;
  readonly bindingMode: unknown;
  /** Undefined if it is not stated. */
  readonly isDefault: boolean | undefined;
  readonly isPatch: boolean;
}

const defaultClassKey = "storageclass.kubernetes.io/is-default-class";

const madeClass = (readers: Readonly<Record<keyof MadeClass, () => unknown>>): MadeClass =>
  lazyRecord(readers) as unknown as MadeClass;

const classOfObject = (manifest: KubernetesObject): MadeClass =>
  madeClass({
    name: () => manifest.name,
    subject: () => manifest.subject,
    provisioner: () => valueAt(manifest.object, "provisioner"),
    reclaimPolicy: () => valueAt(manifest.object, "reclaimPolicy") ?? "Delete",
    bindingMode: () => valueAt(manifest.object, "volumeBindingMode") ?? "Immediate",
    isPatch: () => manifest.isPatch,
    isDefault: () => {
      const mark = valueAt(manifest.object, "metadata", "annotations", defaultClassKey);
      return mark === undefined ? undefined : mark === "true";
    },
  });

/** Where the values of a driver's chart have its classes, and their defaults. */
type ClassTable = NonNullable<Chart["storageClasses"]>;

function classOfChart(release: Release, table: ClassTable, values: unknown): MadeClass {
  const nameOf = (): string => toText(valueAt(values, "name") ?? "local-path");
  return madeClass({
    name: nameOf,
    subject: () => `${release.subject} class '${known(nameOf)?.value ?? "?"}'`,
    provisioner: () => valueAt(values, "provisionerName") ?? table.provisioner,
    reclaimPolicy: () => valueAt(values, "reclaimPolicy") ?? table.defaultReclaimPolicy,
    bindingMode: () => valueAt(values, "volumeBindingMode") ?? "WaitForFirstConsumer",
    isDefault: () =>
      valueAt(values, "annotations", defaultClassKey) === "true" ||
      valueAt(values, "defaultStorageClass") === true ||
      valueAt(values, "defaultClass") === true,
    isPatch: () => false,
  });
}

/** Calls `visit` for every storage class of a StorageClass or a chart. */
export function eachClass(
  resource: ResourceValidationArgs,
  visit: (made: MadeClass) => void,
): void {
  eachObject(resource, (manifest) => {
    if (manifest.kind === "StorageClass") visit(classOfObject(manifest));
  });
  const release = releaseOf(resource);
  const table = release?.chart?.storageClasses;
  if (release === undefined || table === undefined) return;
  // A chart takes one class, or a list.
  const values = release.value(table.path);
  const reads = isRecord(values) ? [() => values] : elementReaders(values);
  checkEach(reads, (read) => {
    visit(classOfChart(release, table, read()));
  });
}

/** The classes that a program can use without creating them. */
export const standardPlaces: ReadonlyMap<string, ClassPlace> = new Map([
  [hcloudStorageClass, "vps"],
  ["proxmox", "home"],
  ["local-path", "node"],
]);

export const knownProvisioners: readonly string[] = Object.keys(provisionerPlaces);
