import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { defaultVersions } from "../../catalog/images";
import type { JsonObject } from "../../base/json";
import { messageOf } from "../../base/messageOf";
import type { ChartSource } from "../../base/render/chartSource";
import { fetchChart } from "../../base/render/fetchChart";
import { manifestsIn } from "../../base/render/manifests";
import { hasExternalSchema, renderChart } from "../../base/render/renderChart";
import { withTemporaryFolder } from "../../base/temporaryFolder";
import { annotationOf, type ApiObject } from "./apiObject";
import { chartModel } from "./models";
import { renderModel } from "./models/render";

/** A Helm release as the program requests it. */
export interface ReleaseRequest {
  readonly name: string;
  readonly namespace: string;
  /** A directory, or the name or reference of a chart. */
  readonly chart: string;
  readonly repository?: string;
  /** Empty for the newest version. */
  readonly version: string;
  readonly dependencies?: NonNullable<ChartSource["dependencies"]>;
  readonly values: JsonObject;
}

/** Marks a release whose chart cannot be rendered. None of its pods run. */
export const notSimulatedLabel = "lab.hybrid.cluster/not-simulated";

/** For each start of Helm. */
const timeoutSeconds = 120;

const objectsIn = (text: string): readonly ApiObject[] =>
  manifestsIn(text) as unknown as readonly ApiObject[];

/** The manifests of a chart without templates, which need no Helm; undefined for other charts. */
function plainManifests(chart: string): readonly ApiObject[] | undefined {
  const templates = path.join(chart, "templates");
  if (!existsSync(templates)) return undefined;
  const text = readdirSync(templates)
    .map((file) => readFileSync(path.join(templates, file), "utf8"))
    .join("\n---\n");
  return text.includes("{{") ? undefined : objectsIn(text);
}

/** Renders a chart with the real Helm, for the version of the lab's API server. */
const withHelm = (request: ReleaseRequest): Promise<readonly ApiObject[]> =>
  withTemporaryFolder("helm", async (scratch) => {
    const options = { directory: process.cwd(), scratch, timeoutSeconds };
    const { file } = await fetchChart(request, { ...options, trustsCache: "offline" });
    const kubernetesVersion = defaultVersions.kubernetes;
    const release = { ...request, kubernetesVersion, hasDefinitions: true };
    const text = await renderChart(file, release, options).catch((error: unknown) => {
      if (!hasExternalSchema(messageOf(error))) throw error;
      return renderChart(file, { ...release, skipsSchema: true }, options);
    });
    return objectsIn(text);
  });

/**
 * The objects of a release: those of the chart's model; for a chart that is not in the catalogue, those that
 * Helm renders. Where the chart cannot be had, a ConfigMap with the reason.
 *
 * @throws Error for a directory that Helm cannot render
 */
export async function manifestsOf(request: ReleaseRequest): Promise<readonly ApiObject[]> {
  const { chart, name, namespace } = request;
  const model = chartModel(chart);
  const isDirectory = existsSync(path.join(chart, "Chart.yaml"));
  if (!isDirectory && model !== undefined) {
    return [...(model.extras.definitions ?? []), ...renderModel(model, request)];
  }
  const plain =
    isDirectory && request.dependencies === undefined ? plainManifests(chart) : undefined;
  if (plain !== undefined) return plain;
  try {
    return await withHelm(request);
  } catch (error) {
    const reason = messageOf(error);
    if (isDirectory) throw new Error(`chart '${chart}': ${reason}`, { cause: error });
    const labels = { [notSimulatedLabel]: "true" };
    const metadata = { name: `${name}-not-simulated`, namespace, labels };
    return [{ apiVersion: "v1", kind: "ConfigMap", metadata, data: { chart, reason } }];
  }
}

/** Nothing in the lab waits for the Jobs of Helm's hooks. */
export const isHookJob = (object: ApiObject): boolean =>
  annotationOf(object, "helm.sh/hook") !== "" && ["Job", "Pod"].includes(object.kind);
