import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { gatewayApiVersion } from "../../catalog/gatewayApi";
import { type Json, textAt } from "../../base/json";
import { projectDirectory, wayToProject } from "../../base/root";

/** A relative path, so that previews do not depend on the directory of the checkout. */
const directory = "./.tools/charts/gateway-api-crds";

/**
 * The directory of the chart with the CRDs of the Gateway API, which `hybrid tools` creates.
 *
 * @throws RunError if the chart is missing or has another version than the catalogue
 */
export function gatewayApiChart(checkout: string = projectDirectory()): string {
  const file = path.join(checkout, directory, "Chart.yaml");
  const chart = existsSync(file) ? (parse(readFileSync(file, "utf8")) as Json) : null;
  const version = textAt(chart, "version") || "none";
  if (version === gatewayApiVersion) return `${wayToProject()}/${path.normalize(directory)}`;
  throw new pulumi.RunError(
    `${directory}: expected version ${gatewayApiVersion}, got ${version}. Fix: hybrid tools`,
  );
}
