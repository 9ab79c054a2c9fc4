import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import type { ResourceValidationArgs } from "@pulumi/policy";
import { filesMatching } from "../../config/base/render/filePatterns";
import { manifestsIn } from "../../config/base/render/manifests";
import { projectDirectory } from "../../config/base/root";
import { elementReaders, toText } from "../../config/base/values";
import { decodeText } from "../../config/file/yamlText";
import { unchecked } from "../engine/unknown";
import { insideOf } from "./contents/inside";

const bundleType = /^kubernetes:yaml(?:\/v2)?:Config(?:File|Group)$/;

const objectsIn = (text: string): readonly (() => unknown)[] =>
  manifestsIn(text).map((object) => (): unknown => object);

/**
 * The provider expands the patterns of `yaml.v2`, and the SDK the others, as a shell does. A pattern without a match
 * stays, so that it is named as unread.
 */
function filesOf(pattern: string, type: string): readonly string[] {
  if (URL.canParse(pattern) || !/[*?[{]/.test(pattern)) return [pattern];
  const cwd = projectDirectory();
  const files = type.includes("/v2:") ? filesMatching(pattern, cwd) : globSync(pattern, { cwd });
  return files.length > 0 ? files : [pattern];
}

/** Objects of a YAML file of the project. URLs are not read. */
function objectsOfFile(file: string, owner: string): readonly (() => unknown)[] {
  try {
    return objectsIn(decodeText(readFileSync(path.resolve(projectDirectory(), file))));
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
 * Readers of the objects of a `ConfigFile`, a `ConfigGroup`, or a rendered chart or directory. The Kubernetes provider
 * registers them one by one, but not before the cluster exists.
 */
export function bundledObjects(
  resource: Pick<ResourceValidationArgs, "type" | "name" | "props">,
): readonly (() => unknown)[] {
  const { type, name, props } = resource;
  if (!bundleType.test(type) && !insideOf(resource)?.isRendered) return [];
  const { file, files, yaml, objs } = props as Readonly<Record<string, unknown>>;
  const list = (value: unknown): readonly (() => unknown)[] => {
    if (value === undefined) return [];
    return Array.isArray(value) ? elementReaders(value) : [() => value];
  };
  const paths = [
    ...list(file).map((read) => toText(read())),
    ...list(files).flatMap((read) => filesOf(toText(read()), type)),
  ];
  return [
    ...paths.flatMap((written) => objectsOfFile(written, `'${name}'`)),
    ...list(yaml).flatMap((read) => objectsIn(toText(read()))),
    ...list(objs),
  ];
}
