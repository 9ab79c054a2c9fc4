import { elementReaders, isRecord, valueAt } from "../../../base/values";
import { csiDrivers } from "../storage/volumeClasses";
import { volumeGb } from "./quantity";

/** Handles values that are unknown during a preview. Reading such a value throws an error. */
export interface Unknowns {
  /** Returns the result of `read`, or undefined if it reads an unknown value. */
  readonly known: <T>(read: () => T) => { readonly value: T } | undefined;
  /** Runs all checks, then throws if one of them read an unknown value. */
  readonly collectUnknowns: (checks: Iterable<() => void>) => void;
  /** Creates the error for something that could not be checked. */
  readonly unchecked: (statements: readonly string[]) => Error;
}

/** Receives the claims and storage classes of a Kubernetes object or a Helm release. */
interface StorageVisitor {
  /** Called for each claim. `sizeGb` is the size of one volume, if known. */
  readonly onClaim: (storageClass: string, count: number, sizeGb: number | undefined) => void;
  /** Called for each storage class of the Hetzner CSI driver. */
  readonly onHetznerClass: (storageClass: string) => void;
  readonly unknowns: Unknowns;
}

/** Reference to the chart by name, directory, archive or registry. */
const hetznerChart = /(^|\/)hcloud-csi(-[^/]*\.tgz)?$/;

export const classKeys: readonly string[] = ["storageClass", "storageClassName"];
const replicaKeys = ["replicas", "replicaCount"];
/** Paths of the size, relative to the map that contains the storage class. */
export const sizePaths: readonly (readonly string[])[] = [
  ["resources", "requests", "storage"],
  ["size"],
  ["storage"],
];
/** Keys without claims, whose values are often unknown during a preview. */
const ignoredKeys = [
  "annotations",
  "podAnnotations",
  "labels",
  "podLabels",
  "containers",
  "initContainers",
  "records",
  "externalIPs",
];

/** `Number` throws for a map with the key `toString`. */
const numberOf = (value: unknown): number => (typeof value === "object" ? NaN : Number(value));

const sizeIn = (claim: unknown, { known }: Unknowns): number | undefined =>
  sizePaths
    .map((path) => volumeGb(known(() => valueAt(claim, ...path))?.value))
    .find((size) => size !== undefined);

/** Visits each map in a manifest or in Helm values, with the nearest number of replicas. False skips the maps below. */
export function eachMap(
  value: unknown,
  collectUnknowns: Unknowns["collectUnknowns"],
  visit: (
    map: Readonly<Record<string, unknown>>,
    path: readonly string[],
    replicas: number,
  ) => boolean,
): void {
  const walk = (current: unknown, path: readonly string[], parentReplicas: number): void => {
    if (typeof current !== "object" || current === null) return;
    const stated = replicaKeys.map((key) => valueAt(current, key));
    const replicas = stated.map(numberOf).find(Number.isFinite) ?? parentReplicas;
    if (isRecord(current) && !visit(current, path, replicas)) return;
    const keys = Object.keys(current).filter((key) => !ignoredKeys.includes(key));
    collectUnknowns(
      keys.map((key) => () => {
        walk(Reflect.get(current, key), [...path, key], replicas);
      }),
    );
  };
  walk(value, [], 1);
}

function readClaims(value: unknown, { onClaim, unknowns }: StorageVisitor): void {
  eachMap(value, unknowns.collectUnknowns, (map, _path, replicas) => {
    for (const key of classKeys) {
      const name = unknowns.known(() => map[key])?.value;
      if (typeof name === "string") onClaim(name, replicas, sizeIn(map, unknowns));
    }
    return true;
  });
}

function readStorageClass(object: unknown, { onHetznerClass, unknowns }: StorageVisitor): void {
  if (valueAt(object, "provisioner") !== csiDrivers.vps) return;
  const name = valueAt(object, "metadata", "name");
  if (typeof name !== "string") {
    throw unknowns.unchecked(["the name of a Hetzner storage class can't be known during preview"]);
  }
  onHetznerClass(name);
}

function readRelease(release: unknown, { onHetznerClass, unknowns }: StorageVisitor): void {
  if (!hetznerChart.test(String(valueAt(release, "chart")))) return;
  unknowns.collectUnknowns(
    elementReaders(valueAt(release, "values", "storageClasses")).map((read) => () => {
      const name = valueAt(read(), "name");
      if (typeof name === "string") onHetznerClass(name);
    }),
  );
}

/** Visits the storage classes and the claims that name one, as those in the plans of features do. */
export function visitStorage(kind: string, object: unknown, visitor: StorageVisitor): void {
  const checks: (() => void)[] = [];
  if (kind.endsWith("List")) {
    checks.push(() => {
      const items = elementReaders(valueAt(object, "items")).map((read) => () => {
        const item = read();
        const itemKind = valueAt(item, "kind");
        // The items of a list of one kind can omit their kind.
        const kindOfList = kind.replace(/List$/, "");
        visitStorage(typeof itemKind === "string" ? itemKind : kindOfList, item, visitor);
      });
      visitor.unknowns.collectUnknowns(items);
    });
  }
  // A PersistentVolume names its class but claims no new volume.
  if (!/^PersistentVolume(Patch)?$/.test(kind)) {
    for (const key of ["spec", "values"]) {
      checks.push(() => {
        readClaims(valueAt(object, key), visitor);
      });
    }
  }
  if (/^StorageClass(Patch)?$/.test(kind)) {
    checks.push(() => {
      readStorageClass(object, visitor);
    });
  }
  checks.push(() => {
    readRelease(object, visitor);
  });
  visitor.unknowns.collectUnknowns(checks);
}
