import { parseAllDocuments } from "yaml";
import { type Json, objectsAt, textAt, valueAt } from "../../../base/json";
import { outputOf } from "../../../base/processes";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";
import { programOf } from "../grounds/daemons/prerequisites";

/* For the drills that run a real controller with the objects of its own chart. */

export const objectsInYaml = (text: string): readonly ApiObject[] =>
  parseAllDocuments(text).flatMap((document) => (document.toJSON() as ApiObject | null) ?? []);

/** The objects that `helm template` renders from the chart in a directory. */
export async function renderChart(
  { release, namespace }: { readonly release: string; readonly namespace: string },
  directory: string,
  values: Json,
  ...flags: readonly string[]
): Promise<readonly ApiObject[]> {
  const args = ["template", release, directory, "--namespace", namespace, ...flags];
  const input = JSON.stringify(values);
  return objectsInYaml(await outputOf(programOf("helm"), [...args, "--values", "-"], { input }));
}

/** The values of a chart's release. @param exportedState the output of `pulumi stack export` */
export function deployedValues(exportedState: string, chart: string): Json {
  const release = objectsAt(JSON.parse(exportedState) as Json, "deployment", "resources").find(
    (resource) => textAt(resource, "inputs", "chart") === chart,
  );
  return valueAt(release, "inputs", "values") ?? null;
}
