import type { ResourceValidationArgs } from "@pulumi/policy";
import { fixOfError, problemOfError } from "../../../config/base/fixableError";
import { messageOf } from "../../../config/base/messageOf";
import { MissingProgramError } from "../../../config/base/processes";
import { unknownValue } from "../../../config/base/pulumi/engineValues";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { reportFact } from "../../../config/base/pulumi/runFacts";
import { renderDirectory } from "../../../config/base/render/kustomize";
import { RenderError } from "../../../config/base/render/renderer";
import { isRecord, textOrEmpty } from "../../../config/base/values";
import { shownResource } from "../../engine/namedResource";
import { isSecret, type RawInputs, revealed, withInputs } from "../../engine/rawInputs";
import { known } from "../../engine/unknown";
import { releaseOf } from "../releases";
import { bundledObjects } from "../yamlBundles";
import { type ChartContext, chartObjects } from "./chartObjects";
import { chartRequestOf } from "./chartRequest";
import type { Inside } from "./inside";
import { inNamespace, judgedObjects, type Rendering } from "./rendering";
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
  return { objects: judgedObjects(text, textOrEmpty(revealed(namespace)) || "default") };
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
          doubts.push(messageOf(error));
          return [];
        }
      });
    });
  const objects = [...Object.entries({ file, files, yaml }).flatMap(ofInput), ...[objs].flat()];
  return {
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

function reasonOf(error: unknown): string {
  const command = fixOfError(error);
  return command === undefined
    ? problemOfError(error)
    : `${problemOfError(error)}; run \`${command}\``;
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
    const { objects, doubt } = await render(source, context);
    return withInside({ isRendered: true, doubt }, { objs: objects });
  } catch (error) {
    if (error instanceof MissingProgramError) reportFact({ missingProgram: error.program });
    // No chart and no file may end the preview.
    return withInside({ isRendered: false, doubt: `it is not rendered (${reasonOf(error)})` });
  }
}
