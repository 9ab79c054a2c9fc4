import { globSync } from "node:fs";
import path from "node:path";
import type { ResourceValidationArgs } from "@pulumi/policy";
import { withoutUrlCredentials } from "../../base/render/credentials";
import { RenderFailure } from "../../base/render/errors";
import { filesMatching } from "../../base/render/filePatterns";
import { limitedManifests } from "../../base/render/manifests";
import { projectDirectory } from "../../base/root";
import { elementReaders, toText } from "../../base/values";
import { readLossy } from "../../base/text";
import { known, unchecked } from "../engine/unknown";
import { insideOf } from "./contents/inside";

const bundleType = /^kubernetes:yaml(?:\/v2)?:Config(?:File|Group)$/;

/** A reader that throws the error for something unchecked. */
const unreadable =
  (statement: string, cause: unknown): (() => never) =>
  (): never => {
    throw Object.assign(unchecked([statement]), { cause });
  };

/** The limit that has made a reader of `bundledObjects` throw this error, if any. */
export const failureOf = (error: unknown): RenderFailure | undefined =>
  error instanceof Error && error.cause instanceof RenderFailure ? error.cause : undefined;

/** @param origin its name in a message */
function objectsIn(readText: () => string, origin: string): readonly (() => unknown)[] {
  try {
    return limitedManifests([readText()]).map((object) => (): unknown => object);
  } catch (error) {
    const reason = error instanceof RenderFailure ? error.problem : "no rule reads it";
    return [unreadable(`the objects of ${origin} can't be known, because ${reason}`, error)];
  }
}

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
const objectsOfFile = (file: string, owner: string): readonly (() => unknown)[] =>
  objectsIn(
    () => readLossy(path.resolve(projectDirectory(), file)),
    `${withoutUrlCredentials(file)} (${owner})`,
  );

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
    ...list(yaml)
      .map((read) => toText(read()))
      .flatMap((text) => objectsIn(() => text, `'${name}'`)),
    ...list(objs),
  ];
}

/** The limit that a file or a text of a `ConfigFile` or a `ConfigGroup` exceeds. */
export function yamlFailure(resource: ResourceValidationArgs): RenderFailure | undefined {
  for (const read of known(() => bundledObjects(resource))?.value ?? []) {
    try {
      read();
    } catch (error) {
      if (failureOf(error) !== undefined) return failureOf(error);
    }
  }
  return undefined;
}
