import { parseQuantity } from "../../../base/quantity";
import { isRefusal, RenderError } from "../../../base/render/errors";
import { fetchChart, type FetchOptions } from "../../../base/render/fetchChart";
import type { Manifest } from "../../../base/render/manifests";
import { renderChart } from "../../../base/render/renderChart";
import { textOrEmpty, valueAt } from "../../../base/values";
import type { ChartRequest, Operation } from "./chartRequest";
import { certainParts, type ReplacedValues, replaceHidden, standIn } from "./hiddenValues";
import { judgedObjects, kindsDefinedIn, type Rendering } from "./rendering";

/** What the charts of one program share. */
export interface ChartContext extends FetchOptions {
  readonly kubernetesVersion: string;
  readonly apiVersions: readonly string[];
}

/** Without its namespace, which can depend on an unknown value. */
const nameOf = (object: Manifest): string =>
  JSON.stringify([object["kind"], valueAt(object, "metadata", "name")]);

const identityOf = (object: Manifest): string =>
  nameOf(object) + textOrEmpty(valueAt(object, "metadata", "namespace"));

const mostPaths = 3;

function listOf(paths: readonly string[]): string {
  const rest = paths.length - mostPaths;
  return paths.slice(0, mostPaths).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

function isInstalled(object: Manifest, { hooks }: Operation): boolean {
  const hook = textOrEmpty(valueAt(object, "metadata", "annotations", "helm.sh/hook"));
  return hook === "" || hooks.test(hook);
}

/** The objects that two renderings have, with unknown values where they differ. */
function certainObjects(
  objects: readonly Manifest[],
  second: readonly Manifest[],
): readonly unknown[] {
  // Two objects of one rendering can have the same kind and name.
  if (second === objects) return objects.map((object) => certainParts(object, object));
  const counterparts = new Map(second.map((object) => [nameOf(object), object]));
  return objects.flatMap((object) => {
    const counterpart = counterparts.get(nameOf(object));
    return counterpart === undefined ? [] : [certainParts(object, counterpart)];
  });
}

/** What Helm did not get; undefined if it got everything. */
function doubtOf(
  { secretPaths, unknownPaths }: ReplacedValues,
  { reusesValues }: ChartRequest,
): string | undefined {
  const missing: string[] = [];
  if (secretPaths.length > 0) missing.push(`the secret ${listOf(secretPaths)}`);
  if (unknownPaths.length > 0) missing.push(`the unknown ${listOf(unknownPaths)}`);
  if (reusesValues) missing.push("the earlier values that reuseValues keeps");
  if (missing.length === 0) return undefined;
  return `its chart is rendered without ${missing.join(", and without ")}`;
}

const claimedBytes = (object: Manifest | undefined): number =>
  parseQuantity(valueAt(object, "spec", "resources", "requests", "storage")) ?? 0;

/** Each object that either operation creates, in the form that the upgrade gives it. But no claim shrinks. */
function afterUpgrade(
  installed: readonly Manifest[],
  upgraded: readonly Manifest[],
): readonly Manifest[] {
  const earlier = new Map(installed.map((object) => [identityOf(object), object]));
  const applied = upgraded.filter(
    (object) => claimedBytes(object) >= claimedBytes(earlier.get(identityOf(object))),
  );
  const replaced = new Set(applied.map(identityOf));
  return [...installed.filter((object) => !replaced.has(identityOf(object))), ...applied];
}

/** Returns the error with which Helm refuses some values, and throws any other. */
function asRefusal(error: unknown): RenderError {
  if (isRefusal(error)) return error;
  throw error;
}

interface ChartRendering extends Rendering {
  readonly objects: readonly Manifest[];
}

/** The objects of a chart's installation and of its upgrades. @param file the path of the chart */
async function renderOperations(
  file: string,
  request: ChartRequest,
  context: ChartContext,
): Promise<ChartRendering> {
  const { installation, upgrade, namespace, capabilities } = request;
  // A stand-in need not fit the schema. `hybrid up` checks the values.
  const release = { ...context, ...request, ...capabilities, skipsSchema: true };
  const installedText = await renderChart(file, release, context);
  const rendered = judgedObjects(installedText, namespace);
  const installed = rendered.filter((object) => isInstalled(object, installation));
  const definedKinds = kindsDefinedIn(installedText);
  if (upgrade === undefined) return { objects: installed, definedKinds };

  const text = await renderChart(file, { ...release, ...upgrade }, context).catch(asRefusal);
  if (text instanceof RenderError) {
    // Many charts demand the password that `lookup` would find.
    const hooks = rendered.filter((object) => isInstalled(object, upgrade));
    const doubt =
      "its chart is rendered only as an installation: without the cluster, Helm refuses its upgrade";
    return { objects: afterUpgrade(installed, hooks), definedKinds, doubt };
  }
  const ofUpgrade = text === installedText ? rendered : judgedObjects(text, namespace);
  const upgraded = ofUpgrade.filter((object) => isInstalled(object, upgrade));
  return { objects: afterUpgrade(installed, upgraded), definedKinds };
}

/** @throws RenderError or MissingProgramError */
export async function chartObjects(
  request: ChartRequest,
  context: ChartContext,
): Promise<Rendering> {
  const replaced = replaceHidden(request.values, standIn);
  const chart = await fetchChart(request.source, context);
  const renderWith = (values: unknown): Promise<ChartRendering> =>
    renderOperations(chart.file, { ...request, values }, context);
  const rendering = await renderWith(replaced.values);

  // An unknown value can also be empty, unless the chart refuses that.
  const ifEmpty =
    replaced.unknownPaths.length === 0
      ? rendering
      : await renderWith(replaceHidden(request.values, "").values).catch(asRefusal);
  const second = ifEmpty instanceof RenderError ? rendering : ifEmpty;
  const doubts = [chart.doubt, doubtOf(replaced, request), rendering.doubt].filter(Boolean);
  return {
    objects: certainObjects(rendering.objects, second.objects),
    definedKinds: rendering.definedKinds,
    doubt: doubts.join(", and ") || undefined,
  };
}
