import type { ResourceValidationArgs } from "@pulumi/policy";
import { problemOfError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { MissingProgramError } from "../../../base/processes";
import { unknownValue } from "../../../base/pulumi/engineValues";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { kindsDefinedBy } from "../../../base/render/definedKinds";
import { RenderError, RenderFailure } from "../../../base/render/errors";
import { renderDirectory } from "../../../base/render/kustomize";
import { requireFewObjects } from "../../../base/render/manifests";
import { isRecord, textOrEmpty } from "../../../base/values";
import { shownResource } from "../../engine/namedResource";
import { isSecret, type RawInputs, revealed, withInputs } from "../../engine/rawInputs";
import { known } from "../../engine/unknown";
import { releaseOf } from "../releases";
import { bundledObjects, failureOf } from "../yamlBundles";
import { type ChartContext, chartObjects } from "./chartObjects";
import { chartRequestOf } from "./chartRequest";
import type { Inside } from "./inside";
import { inNamespace, judgedObjects, kindsDefinedIn, type Rendering } from "./rendering";
import { hasTransformations, isDescribed } from "./sources";

/** A chart, a Kustomize directory or a component of `yaml.v2`, with its arguments. */
export interface Source {
  readonly resource: ResourceValidationArgs;
  readonly inputs: RawInputs;
}

async function directoryObjects(inputs: RawInputs, context: ChartContext): Promise<Rendering> {
  const { directory, namespace } = inputs;
  if (directory === unknownValue || isSecret(directory))
    throw new RenderError("its directory is secret or unknown");
  const text = await renderDirectory(textOrEmpty(directory), context);
  const objects = judgedObjects(text, textOrEmpty(revealed(namespace)) || "default");
  return { objects, definedKinds: kindsDefinedIn(text) };
}

/** A file that cannot be read hides no other. */
function yamlObjects({ resource, inputs }: Source): Rendering {
  const doubts: string[] = [];
  const { file, files, yaml, objs = [] } = revealed(inputs) as RawInputs;
  const ofInput = ([key, value]: readonly [string, unknown]): readonly unknown[] =>
    [value ?? []].flat().flatMap((item: unknown) => {
      const read = known(() => bundledObjects(withInputs(resource, { [key]: item })));
      if (read === undefined) doubts.push(`its ${key} is unknown in this preview`);
      return (read?.value ?? []).flatMap((readObject) => {
        try {
          return [readObject()];
        } catch (error) {
          if (failureOf(error) !== undefined) throw error;
          doubts.push(messageOf(error));
          return [];
        }
      });
    });
  const objects = [...Object.entries({ file, files, yaml }).flatMap(ofInput), ...[objs].flat()];
  requireFewObjects(objects.length);
  return {
    definedKinds: objects.flatMap(kindsDefinedBy),
    objects: objects.map((object) => (isRecord(object) ? inNamespace(object, "default") : object)),
    doubt: doubts[0],
  };
}

function render(source: Source, context: ChartContext): Promise<Rendering> | Rendering {
  const { resource, inputs } = source;
  if (hasTransformations(inputs)) throw new RenderError("transformations change its objects");
  if (resource.type.includes(":yaml")) return yamlObjects(source);
  if (resource.type.includes(":kustomize")) return directoryObjects(inputs, context);
  return chartObjects(chartRequestOf(resource.type, resource.name, inputs), context);
}

/** Each error is an accident, except for a known reason why the pack can never render the source. */
function accidentIn(error: unknown): Inside["failure"] {
  if (error instanceof RenderFailure) return error;
  if (error instanceof RenderError) return undefined;
  if (error instanceof MissingProgramError)
    return { problem: error.problem, fix: `run \`${error.fix}\`` };
  return failureOf(error) ?? new RenderFailure(messageOf(error));
}

/** The resource with its objects in place of its arguments, or with the reason why they are unknown. */
export async function lookInside(
  source: Source,
  context: ChartContext,
): Promise<ResourceValidationArgs> {
  const { resource, inputs } = source;
  const isRelease = resource.type === resourceType.release;
  const release = isRelease ? known(() => releaseOf(resource))?.value : undefined;
  const subject = release?.subject ?? shownResource(resource);
  const withInside = (inside: Omit<Inside, "subject">, props = inputs): ResourceValidationArgs =>
    withInputs({ ...resource, inside: { ...inside, subject } }, props);
  const byValues = withInside({ isRendered: false });
  const isChangedAfterHelm = hasTransformations(inputs) || Boolean(inputs["postRenderer"]);
  if (isDescribed(byValues) && !isChangedAfterHelm) return byValues;
  try {
    const { objects, ...rest } = await render(source, context);
    return withInside({ isRendered: true, ...rest }, { objs: objects });
  } catch (error) {
    // Not thrown: the other rules still give their verdict, and a repair goes on.
    const failure = accidentIn(error);
    const doubt = `it is not rendered (${failure?.problem ?? problemOfError(error)})`;
    return withInside({ isRendered: false, doubt, failure });
  }
}
