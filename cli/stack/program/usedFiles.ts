import fs from "node:fs";
import { createRequire, registerHooks, syncBuiltinESMExports } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { getCallSites } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { packageDirectory, projectDirectory } from "../../../base/root";

/** Whether a file belongs to the owner, and not to Node, a package or hybrid. */
const isOwn = (file: string): boolean =>
  path.isAbsolute(file) &&
  !file.includes("/node_modules/") &&
  !file.startsWith(`${packageDirectory}/`);

const pathOf = (place: string | URL): string =>
  String(place).startsWith("file:") ? fileURLToPath(place) : String(place);

/** The arguments with which a chart, a YAML file or a folder of Kustomize names a local path. */
const pathArguments = ["chart", "path", "directory", "file", "files"];

/** Whether a package reads a file of the project for the owner's code, as `dotenv` does. */
const isReadForOwner = (reader: string, place: unknown): boolean =>
  reader.includes("/node_modules/") &&
  !reader.startsWith(`${packageDirectory}/`) &&
  path.resolve(pathOf(String(place))).startsWith(`${projectDirectory()}/`);

/** The paths of the assets and archives in the inputs of a resource. */
function assetPaths(value: unknown, seen = new Set<unknown>()): readonly Promise<string>[] {
  if (typeof value !== "object" || value === null || seen.has(value)) return [];
  seen.add(value);
  if (value instanceof pulumi.asset.FileAsset || value instanceof pulumi.asset.FileArchive)
    return [value.path];
  const isData = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isData ? Object.values(value).flatMap((part) => assetPaths(part, seen)) : [];
}

/** Starts to note the files that the owner's code loads or reads, and those that its resources name. */
export function watchFiles(): () => readonly string[] {
  const used = new Set<string>();
  const loaded = (): readonly string[] => Object.keys(createRequire(__filename).cache);
  // NODE_OPTIONS can load modules before the program.
  const preloaded = new Set(loaded());
  const note = (place: unknown): void => {
    if (typeof place !== "string" && !(place instanceof URL)) return;
    const file = path.resolve(pathOf(place));
    if (isOwn(file) && fs.existsSync(file)) used.add(file);
  };
  registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context);
      if (resolved.url.startsWith("file:")) note(resolved.url);
      return resolved;
    },
  });
  const readers = [
    [fs, "readFileSync"],
    [fs, "readFile"],
    [fs.promises, "readFile"],
  ] as const;
  for (const [owner, name] of readers) {
    const read = Reflect.get(owner, name) as (...args: readonly unknown[]) => unknown;
    Reflect.set(owner, name, (...args: readonly unknown[]) => {
      const reader = pathOf(getCallSites(2)[1]?.scriptName ?? "");
      if (isOwn(reader) || isReadForOwner(reader, args[0])) note(args[0]);
      return read(...args);
    });
  }
  syncBuiltinESMExports();
  pulumi.runtime.registerStackTransformation(({ type, props }) => {
    if (/^kubernetes:(helm\.sh|yaml|kustomize)/.test(type)) {
      const places = pathArguments.flatMap((name): unknown => props[name]);
      const patterns = places.filter((place) => typeof place === "string");
      [...patterns, ...fs.globSync(patterns)].forEach(note);
    }
    for (const place of assetPaths(props)) void place.then(note);
    return undefined;
  });
  return () => {
    for (const file of loaded()) if (!preloaded.has(file)) note(file);
    return [...used].toSorted();
  };
}
