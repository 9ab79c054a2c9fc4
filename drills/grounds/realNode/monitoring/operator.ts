import { readFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { images as coreImages } from "../../../../catalog/images";
import {
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../config/base/json";
import { root } from "../../../../config/base/root";
import { programOf } from "../../daemons/prerequisites";
import { isReady } from "../../../../lab/kubernetes/apiObject";
import type { Context } from "../pods/podDrill";
import type { Image } from "../images";
import { images } from "../../../../features/monitoring/images";
import { definitionsRelease } from "../../../../features/monitoring/operator";
import { ports } from "../../../../features/monitoring/prometheus";
import { namespace } from "../../../../features/monitoring/schema";

/* The real operator and its Prometheus, for drills on a real node. */

export const operatorPrograms = ["prometheus-operator", "prometheus-config-reloader"] as const;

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
  builtImage(images.operator, operatorPrograms[0]),
  builtImage(images.reloader, operatorPrograms[1]),
  // Debian's build lacks the service discovery of Kubernetes.
  { name: images.prometheus, conda: ["prometheus=2.34"], entrypoint: ["prometheus"] },
  debianImage(images.alertmanager, "prometheus-alertmanager"),
  debianImage(images.prober, "prometheus-blackbox-exporter"),
  // Unlike the official image, Debian's BusyBox has no flock.
  { name: coreImages.busybox, files: { "/bin/flock": "/usr/bin/flock" } },
];

/** Prometheus 2 does not know this field. */
const forVersion2 = (files: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.keys(files).map((name) => [
      name,
      textAt(files, name).replaceAll(/^ *fallback_scrape_protocol: .*\n/gm, ""),
    ]),
  );

/** Adapts an object to the package of Prometheus. The operator writes its files for the version in the spec. */
export function forPackage(object: JsonObject): JsonObject {
  if (object["kind"] === "Prometheus")
    return { ...object, spec: { ...objectAt(object, "spec"), version: "v2.34.0" } };
  if (textAt(object, "metadata", "namespace") !== namespace) return object;
  const key = object["kind"] === "Secret" ? "stringData" : "data";
  return key in object ? { ...object, [key]: forVersion2(objectAt(object, key)) } : object;
}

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

/** Labels of each series that a query returns. @param server Prometheus or the watcher */
export async function query(
  { stage }: Context,
  server: string,
  expr: string,
  ...labels: readonly string[]
): Promise<readonly string[]> {
  const pod = (await stage.pods(namespace, `app.kubernetes.io/name=${server}`)).find(isReady);
  const url = `http://${textAt(pod, "status", "podIP")}:${ports.prometheus}/api/v1/query`;
  const response = await fetch(url, { method: "POST", body: new URLSearchParams({ query: expr }) });
  return objectsAt((await response.json()) as JsonObject, "data", "result")
    .map((series) => labels.map((label) => textAt(series, "metric", label)).join(" "))
    .sort();
}
