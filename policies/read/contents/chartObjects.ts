import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { type ChartSource, fetchChart } from "../../../config/base/render/fetchChart";
import { looksUpPasswords } from "../../../config/base/render/lookups";
import type { Manifest } from "../../../config/base/render/manifests";
import { renderChart } from "../../../config/base/render/renderChart";
import type { RenderOptions } from "../../../config/base/render/renderer";
import { textOrEmpty, valueAt } from "../../../config/base/values";
import type { ChartRequest } from "./chartRequest";
import { certainParts, type ReplacedValues, replaceHidden, standIn } from "./hiddenValues";
import { judgedObjects, type Rendering } from "./rendering";

/** What the charts of one program share. */
export interface ChartContext extends RenderOptions {
  readonly kubernetesVersion: string;
  readonly apiVersions: readonly string[];
  /** The downloads so far, by source. */
  readonly downloads: Map<string, Promise<string>>;
}

/** A repository that does not answer must not hold up a preview. */
const downloadSeconds = 15;

function download(source: ChartSource, context: ChartContext): Promise<string> {
  const key = JSON.stringify(source);
  const file =
    context.downloads.get(key) ??
    fetchChart(source, { ...context, timeoutSeconds: downloadSeconds });
  context.downloads.set(key, file);
  return file;
}

function writeValueFiles(texts: readonly string[], scratch: string): readonly string[] {
  return texts.map((text) => {
    const file = path.join(mkdtempSync(path.join(scratch, "values-")), "values.yaml");
    writeFileSync(file, text);
    return file;
  });
}

const identityOf = (object: Manifest): string =>
  JSON.stringify([object["kind"], valueAt(object, "metadata", "name")]);

const mostPaths = 3;

function listOf(paths: readonly string[]): string {
  const rest = paths.length - mostPaths;
  return paths.slice(0, mostPaths).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

function isInstalled(object: Manifest, { installedHooks }: ChartRequest): boolean {
  const hook = textOrEmpty(valueAt(object, "metadata", "annotations", "helm.sh/hook"));
  return hook === "" || installedHooks.test(hook);
}

/** The objects that two renderings have, with unknown values where they differ. */
function certainObjects(
  objects: readonly Manifest[],
  second: readonly Manifest[],
): readonly unknown[] {
  // Two objects of one rendering can have the same kind and name.
  if (second === objects) return objects.map((object) => certainParts(object, object));
  const counterparts = new Map(second.map((object) => [identityOf(object), object]));
  return objects.flatMap((object) => {
    const counterpart = counterparts.get(identityOf(object));
    return counterpart === undefined ? [] : [certainParts(object, counterpart)];
  });
}

/** What Helm did not get; undefined if it got everything. */
function doubtOf(
  { secretPaths, unknownPaths }: ReplacedValues,
  readsSecrets: boolean,
): string | undefined {
  const missing: string[] = [];
  if (secretPaths.length > 0) missing.push(`the secret ${listOf(secretPaths)}`);
  if (unknownPaths.length > 0) missing.push(`the unknown ${listOf(unknownPaths)}`);
  if (readsSecrets) missing.push("the Secrets that it reads with lookup");
  if (missing.length === 0) return undefined;
  return `its chart is rendered without ${missing.join(", and without ")}`;
}

/** @throws RenderError or MissingProgramError */
export async function chartObjects(
  request: ChartRequest,
  context: ChartContext,
): Promise<Rendering> {
  const replaced = replaceHidden(request.values, standIn);
  const { values, unknownPaths } = replaced;
  const chart = await download(request.source, context);
  const valueFiles = writeValueFiles(request.valueTexts, context.scratch);
  // A stand-in need not fit the schema. `hybrid up` checks the values.
  const release = { ...context, ...request, valueFiles, values, skipsSchema: true };
  const renderWith = async (own: unknown): Promise<readonly Manifest[]> => {
    const text = await renderChart(chart, { ...release, values: own }, context);
    return judgedObjects(text, request.namespace).filter((object) => isInstalled(object, request));
  };
  const objects = await renderWith(values);
  const readsSecrets = await looksUpPasswords(chart, context.scratch, (copy) =>
    renderChart(copy, release, context),
  );

  // An unknown value can also be empty, unless the chart refuses that.
  const ifEmpty =
    unknownPaths.length === 0
      ? objects
      : await renderWith(replaceHidden(request.values, "").values).catch(() => objects);
  return { objects: certainObjects(objects, ifEmpty), doubt: doubtOf(replaced, readsSecrets) };
}
