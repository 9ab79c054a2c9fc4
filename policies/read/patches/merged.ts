import { isRecord, lazyRecord, valueAt } from "../../../base/values";

/** The lists whose entries the API server merges, with the key of an entry. It replaces any other list. */
const entryKeys = new Map([
  ["containers", "name"],
  ["initContainers", "name"],
  ["volumes", "name"],
  ["env", "name"],
  ["volumeMounts", "mountPath"],
  ["topologySpreadConstraints", "topologyKey"],
]);

/** A pod template has an atomic node selector. Custom resources merge theirs. */
const atomicMap = "template.spec.nodeSelector";

function entryKeyAt(path: string): string | undefined {
  const field = path.slice(path.lastIndexOf(".") + 1);
  if (field !== "ports") return entryKeys.get(field);
  return path === ".spec.ports" ? "port" : "containerPort";
}

function mergedList(base: readonly unknown[], patch: readonly unknown[], path: string): unknown {
  const key = entryKeyAt(path);
  if (key === undefined) return patch;
  const counterpartIn = (list: readonly unknown[], entry: unknown): unknown =>
    list.find((other) => valueAt(other, key) === valueAt(entry, key));
  return [
    ...base.map((entry) => merged(entry, counterpartIn(patch, entry), path)),
    ...patch.filter((entry) => counterpartIn(base, entry) === undefined),
  ];
}

/**
 * An object after the server-side apply of a patch. An unknown value throws only when it is read.
 *
 * @param path of the two values in their object
 */
export function merged(base: unknown, patch: unknown, path = ""): unknown {
  if (Array.isArray(base) && Array.isArray(patch)) return mergedList(base, patch, path);
  if (!isRecord(base) || !isRecord(patch) || path.endsWith(atomicMap)) return patch ?? base;
  const keys = [...Object.keys(base), ...Object.keys(patch)];
  return lazyRecord(
    Object.fromEntries(
      keys.map((key) => [key, () => merged(base[key], patch[key], `${path}.${key}`)]),
    ),
  );
}
