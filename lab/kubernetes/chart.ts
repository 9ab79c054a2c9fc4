import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { hasExternalSchema } from "../../cli/base/tools/helmSchema";
import type { JsonObject } from "../../config/base/json";
import { messageOf } from "../../config/base/messageOf";
import { run } from "../../config/base/processes";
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
  readonly values: JsonObject;
}

/** Marks a release whose chart cannot be rendered. None of its pods run. */
export const notSimulatedLabel = "lab.hybrid.cluster/not-simulated";

/** Time for a chart repository to answer. */
const downloadSeconds = 20;

const objectsIn = (text: string): readonly ApiObject[] =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as ApiObject | null)
    .filter((object) => object !== null);

/** The manifests of a chart without templates, which need no Helm; undefined for other charts. */
function plainManifests(chart: string): readonly ApiObject[] | undefined {
  const templates = path.join(chart, "templates");
  if (!existsSync(templates)) return undefined;
  const text = readdirSync(templates)
    .map((file) => readFileSync(path.join(templates, file), "utf8"))
    .join("\n---\n");
  return text.includes("{{") ? undefined : objectsIn(text);
}

/** Renders a chart with the real Helm, which downloads it if it is not a directory. */
async function withHelm(
  request: ReleaseRequest,
  skipsSchema = false,
): Promise<readonly ApiObject[]> {
  const { name, namespace, chart, repository, version, values } = request;
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-helm-"));
  try {
    const file = path.join(directory, "values.json");
    writeFileSync(file, JSON.stringify(values), { mode: 0o600 });
    const { code, stdout, stderr, isTimedOut } = await run(
      "helm",
      [
        "template",
        name,
        chart,
        "--namespace",
        namespace,
        "--values",
        file,
        "--include-crds",
        ...(skipsSchema ? ["--skip-schema-validation"] : []),
        ...(repository === undefined ? [] : ["--repo", repository]),
        ...(version === "" ? [] : ["--version", version]),
      ],
      { timeoutSeconds: downloadSeconds },
    );
    if (isTimedOut) throw new Error(`no answer within ${downloadSeconds} seconds`);
    if (code === 0) return objectsIn(stdout);
    if (!skipsSchema && hasExternalSchema(stderr)) return await withHelm(request, true);
    const reason = stderr.split(/^Error: /m).at(-1) ?? "";
    throw new Error(reason.trim() || `Helm exited with code ${code}`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * The objects of a release: those of the chart's model; for a chart that is not in the catalogue, those that
 * Helm renders. Where the chart cannot be downloaded, a ConfigMap with the reason.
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
  const plain = isDirectory ? plainManifests(chart) : undefined;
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
