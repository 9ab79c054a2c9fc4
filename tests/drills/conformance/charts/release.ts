import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { ChartWorkload, InstalledChart } from "../../../../catalog";
import { defaultVersions } from "../../../../catalog/images";
import {
  isObject,
  type Json,
  type JsonObject,
  mergeJson,
  objectAt,
  textAt,
  valueAt,
} from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { containersOf, difference, idOf, isDefinition, withoutEmpty } from "./objects";
import type { DeclaredRelease } from "./program";
import { type ChartSource, objectsIn } from "./sources";
import { helm } from "./helm";

/* Compares what an entry states about the values of its chart with the chart. */

/** A release with its real chart. */
export interface RealRelease extends DeclaredRelease {
  readonly entry: InstalledChart;
  readonly source: ChartSource;
  /** Helm reads the values from this file. */
  readonly valuesFile: string;
  readonly signal: AbortSignal;
}

/** @throws Error with Helm's message */
export async function render(release: RealRelease): Promise<readonly ApiObject[]> {
  const { name, namespace, source, values, valuesFile, signal } = release;
  writeFileSync(valuesFile, JSON.stringify(values));
  const args = [
    ["template", name, source.directory, "--namespace", namespace, "--values", valuesFile],
    ["--kube-version", defaultVersions.kubernetes, "--include-crds", "--skip-tests"],
  ].flat();
  return objectsIn(await helm(args, { signal }));
}

const at = (values: JsonObject, where: string): Json | undefined =>
  valueAt(values, ...where.split("."));

type Leaf = readonly [keys: readonly string[], value: Json];

const leavesOf = (value: Json, keys: readonly string[] = []): readonly Leaf[] =>
  isObject(value)
    ? Object.entries(value).flatMap(([key, below]) => leavesOf(below, [...keys, key]))
    : [[keys, value]];

/** The defaults that a workload states. */
function statedDefaults({ enabledBy = [], replicas, claim }: ChartWorkload): readonly Leaf[] {
  const size = claim && { path: claim.size, default: claim.defaultSize };
  return [...enabledBy, replicas, replicas?.enabledBy, claim?.enabled, size].flatMap((one) =>
    one?.default === undefined ? [] : [[one.path.split("."), one.default] as const],
  );
}

const textsOf = ({ directory }: ChartSource, pattern: string): readonly string[] =>
  globSync(pattern, { cwd: directory })
    .map((file) => path.join(directory, file))
    .filter((file) => statSync(file).isFile())
    .map((file) => readFileSync(file, "utf8"));

const defaultsOf = (source: ChartSource): JsonObject =>
  objectAt(textsOf(source, "values.yaml").flatMap(objectsIn)[0]);

/** Tests whether all keys of a path occur in the templates, the default values or another text. */
function mentionsOf(source: ChartSource, other = ""): (keys: readonly string[]) => boolean {
  const texts = [...textsOf(source, "**/{values.yaml,templates/**/*}"), other];
  const words = new Set(texts.join("\n").split(/\W+/));
  return (keys) => (keys.join(" ").match(/\w+/g) ?? []).every((word) => words.has(word));
}

/** Compares the defaults and the directory `crds`. */
export function compareEntry(entry: InstalledChart, source: ChartSource): readonly string[] {
  const [defaults, isMentioned] = [defaultsOf(source), mentionsOf(source)];
  const stated = [
    ...leavesOf((entry.defaults ?? {}) as JsonObject),
    ...entry.workloads.flatMap(statedDefaults),
  ];
  const hasCrds = textsOf(source, "crds/**/*.{yaml,yml,json}").some((text) =>
    objectsIn(text).some(isDefinition),
  );
  return [
    ...difference(
      "nextVersion.hasCrdsDirectory",
      entry.nextVersion.hasCrdsDirectory === true,
      hasCrds,
    ),
    ...stated.flatMap(([keys, value]) => {
      const real = withoutEmpty(valueAt(defaults, ...keys));
      // A template chooses the default of an empty value, and of "-". The rendered objects show it.
      const isChosen = (real ?? "-") === "-" && isMentioned(keys);
      return isChosen ? [] : difference(`default of ${keys.join(".")}`, value, real);
    }),
    ...entry.workloads
      .flatMap(({ containers }) => containers)
      .flatMap(({ name, resources, isLimitedByDefault = false }) => {
        if (resources === undefined) return [];
        const isLimited = at(defaults, `${resources}.limits.memory`) !== undefined;
        return difference(`${name}: isLimitedByDefault`, isLimitedByDefault, isLimited);
      }),
  ];
}

/** Helm ignores a value that no template reads. Its key is then in no template, and in no result. */
export function ignoredValues(
  { source, values }: RealRelease,
  rendered: readonly ApiObject[],
): readonly string[] {
  // The schema of a CRD has nearly every word.
  const objects = JSON.stringify(rendered.map((one) => (isDefinition(one) ? one.metadata : one)));
  const isMentioned = mentionsOf(source, objects.replaceAll(String.raw`\n`, " "));
  return leavesOf(values)
    .filter(([keys]) => !isMentioned(keys))
    .map(([keys]) => `value ${keys.join(".")}: the chart has no such key`);
}

export const imagesOf = (objects: readonly ApiObject[]) =>
  objects.flatMap((workload) =>
    containersOf(workload).map((container) => ({
      subject: `${idOf(workload)}: ${textAt(container, "name")}: image`,
      image: textAt(container, "image"),
    })),
  );

/** Templates compare tags as versions. */
const probeTag = "99.99.99";

/** Each image must have a fixed tag, which a path in `images` of the entry selects. */
export async function compareImages(
  release: RealRelease,
  rendered: readonly ApiObject[],
): Promise<readonly string[]> {
  const unpinned = imagesOf(rendered)
    .filter(({ image }) => !/:(?!latest$)[^/]+$/.test(image))
    .map(({ subject, image }) => `${subject}: expected a fixed tag, got "${image}"`);
  if (imagesOf(rendered).length === 0) return [];
  const defaults = defaultsOf(release.source);
  const values = (release.entry.images ?? [])
    .map((where) => {
      // The charts of NVIDIA name the image `image`, and its tag `version`. Gatekeeper's tag is `release`.
      const { image, tag, release: named } = objectAt(at(defaults, where));
      const besideMap = named === undefined ? "tag" : "release";
      const other = typeof image === "string" ? "version" : besideMap;
      const key = tag === undefined ? other : "tag";
      return [...where.split("."), key].reduceRight<Json>(
        (below, one) => ({ [one]: below }),
        probeTag,
      );
    })
    .reduce(mergeJson, release.values);
  try {
    const unselected = imagesOf(await render({ ...release, values: objectAt(values) }))
      .filter(({ image }) => !image.includes(probeTag))
      .map(({ subject, image }) => `${subject}: no path in 'images' sets its tag, got "${image}"`);
    return [...unpinned, ...unselected];
  } catch (error) {
    return [...unpinned, `images: Helm rejects a tag at these paths: ${messageOf(error)}`];
  }
}
