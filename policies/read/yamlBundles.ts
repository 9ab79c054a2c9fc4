import { readFileSync } from "node:fs";
import path from "node:path";
import type { ResourceValidationArgs } from "@pulumi/policy";
import { parseAllDocuments } from "yaml";
import { projectDirectory } from "../../config/base/root";
import { elementReaders, isRecord, toText } from "../../config/base/values";
import { unchecked } from "../engine/unknown";

const bundleType = /^kubernetes:yaml(?:\/v2)?:Config(?:File|Group)$/;

const objectsIn = (text: string): readonly (() => unknown)[] =>
  parseAllDocuments(text)
    .map((document) => {
      const object: unknown = document.toJS();
      return object;
    })
    .filter(isRecord)
    .map((object) => (): unknown => object);

/** Objects of a YAML file of the project. URLs and patterns are not read. */
function objectsOfFile(file: string, owner: string): readonly (() => unknown)[] {
  try {
    return objectsIn(readFileSync(path.resolve(projectDirectory(), file), "utf8"));
  } catch {
    return [
      () => {
        throw unchecked([
          `the objects of ${file} (${owner}) can't be known, because no rule reads it`,
        ]);
      },
    ];
  }
}

/**
 * Readers of the objects of a `ConfigFile` or `ConfigGroup`. The Kubernetes provider registers them one
 * by one, but not before the cluster exists.
 */
export function bundledObjects({
  type,
  name,
  props,
}: Pick<ResourceValidationArgs, "type" | "name" | "props">): readonly (() => unknown)[] {
  if (!bundleType.test(type)) return [];
  const { file, files, yaml, objs } = props as Readonly<Record<string, unknown>>;
  const list = (value: unknown): readonly (() => unknown)[] =>
    value === undefined ? [] : Array.isArray(value) ? elementReaders(value) : [() => value];
  return [
    ...[...list(file), ...list(files)].flatMap((read) =>
      objectsOfFile(toText(read()), `'${name}'`),
    ),
    ...list(yaml).flatMap((read) => objectsIn(toText(read()))),
    ...list(objs),
  ];
}
