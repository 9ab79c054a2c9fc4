import { readFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { images as coreImages } from "../../../../../catalog/images";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../../../../base/json";
import { root } from "../../../../../base/root";
import { programOf } from "../../daemons/prerequisites";
import { isReady } from "../../../../../lab/kubernetes/apiObject";
import type { Context } from "../pods/podDrill";
import type { Image } from "../images";
import { images } from "../../../../../platform/features/monitoring/images";
import { definitionsRelease } from "../../../../../platform/features/monitoring/operator";
import { ports } from "../../../../../platform/features/monitoring/prometheus";
import { namespace } from "../../../../../platform/features/monitoring/schema";

/* The real operator and its Prometheus, for drills on a real node. */

export const prometheusPrograms = [
  "prometheus",
  "prometheus-operator",
  "prometheus-config-reloader",
];

export const debianImage = (name: string, program: string): Image => ({
  name,
  debian: [program],
  entrypoint: [`/usr/bin/${program}`],
});

export const builtImage = (name: string, program: string): Image => ({
  name,
  files: { [`/bin/${program}`]: programOf(program) },
  entrypoint: [`/bin/${program}`],
});

export const prometheusImages = (): readonly Image[] => [
  builtImage(images.operator, "prometheus-operator"),
  builtImage(images.reloader, "prometheus-config-reloader"),
  builtImage(images.prometheus, "prometheus"),
  debianImage(images.alertmanager, "prometheus-alertmanager"),
  debianImage(images.prober, "prometheus-blackbox-exporter"),
  // Unlike the official image, Debian's BusyBox has no flock.
  { name: coreImages.busybox, files: { "/bin/flock": "/usr/bin/flock" } },
];

/** The CRDs of the operator's module that the values of the chart leave on. */
export function definitionObjects(): readonly JsonObject[] {
  const file = path.join(root, ".tools", "definitions", "prometheus-operator.yaml");
  const values = objectAt(definitionsRelease.values as JsonObject, "crds");
  // The parser needs seconds for each large one.
  return readFileSync(file, "utf8")
    .split(/^---$/m)
    .filter(
      (text) => valueAt(values, /^ {4}plural: (\w+)/m.exec(text)?.[1] ?? "", "enabled") !== false,
    )
    .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as JsonObject));
}

/**
 * A response of the API of Prometheus. With `form`, the request is a POST.
 *
 * @param server Prometheus or the watcher
 */
export async function apiOf(
  { stage }: Context,
  server: string,
  endpoint: string,
  form?: Readonly<Record<string, string>>,
): Promise<JsonObject> {
  const pod = (await stage.pods(namespace, `app.kubernetes.io/name=${server}`)).find(isReady);
  const url = `http://${textAt(pod, "status", "podIP")}:${ports.prometheus}/api/v1/${endpoint}`;
  const response = await fetch(url, form && { method: "POST", body: new URLSearchParams(form) });
  return (await response.json()) as JsonObject;
}

/** Labels of each series that a query returns. @param server Prometheus or the watcher */
export async function query(
  context: Context,
  server: string,
  expr: string,
  ...labels: readonly string[]
): Promise<readonly string[]> {
  const response = await apiOf(context, server, "query", { query: expr });
  if (response["status"] !== "success") throw new Error(`${expr}: ${textAt(response, "error")}`);
  return objectsAt(response, "data", "result")
    .map((series) => labels.map((label) => textAt(series, "metric", label)).join(" "))
    .sort();
}
