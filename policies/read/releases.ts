import type { ResourceValidationArgs } from "@pulumi/policy";
import { type Chart, chartNameOf, chartsByName } from "../../catalog";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { featureChart } from "../engine/enabledFeatures";
import { shownResource } from "../engine/namedResource";
import { known, unchecked } from "../engine/unknown";
import { insideOf } from "./contents/inside";
import { isRecord, textOrEmpty, valueAt } from "../../base/values";

/** A Helm release of the program. */
export interface Release {
  /** Its name in messages and exemptions. */
  readonly subject: string;
  readonly name: string;
  readonly namespace: () => string;
  /** Name of the chart without its repository. */
  readonly chartName: string;
  readonly version: unknown;
  /** Its entry in the catalogue or in an enabled feature; undefined for any other chart. */
  readonly chart: Chart | undefined;
  /** Value at a path such as `a.b`; undefined without one. */
  readonly value: (path: string) => unknown;
}

/**
 * The Helm release of a resource; undefined for any other resource, and for a chart that is rendered. A `Chart` counts
 * as a release while its objects are unknown.
 */
export function releaseOf(resource: ResourceValidationArgs): Release | undefined {
  const { type, name, props } = resource;
  const inside = insideOf(resource);
  if (inside?.isRendered) return undefined;
  const isChart =
    (type === resourceType.chart && props["chart"] !== undefined) ||
    (type === resourceType.chartV3 && inside !== undefined);
  if (type !== resourceType.release && !isChart) return undefined;
  const chartName = chartNameOf(textOrEmpty(props["chart"] ?? props["path"]));
  const releaseName = textOrEmpty(props["name"]) || name;
  const subject = inside?.subject ?? `release '${releaseName}'`;
  return {
    subject,
    name: releaseName,
    namespace: () => textOrEmpty(props["namespace"]),
    chartName,
    version: props["version"],
    chart: featureChart(chartName) ?? chartsByName.get(chartName),
    value: (path) => {
      if (props["valueYamlFiles"] !== undefined) {
        throw unchecked([`the values of ${subject} are in files, which no rule reads`]);
      }
      const values: unknown = props["values"];
      return path === "" ? values : valueAt(values, ...path.split("."));
    },
  };
}

/** Whether a switch of a chart is on. */
export function isOn(
  release: Release,
  { path, default: standard }: { readonly path: string; readonly default: boolean },
): boolean {
  const value = release.value(path);
  return typeof value === "boolean" ? value : standard;
}

/** Value of a key in the first record that has it. */
export function firstOf(release: Release, paths: readonly string[], key: string): unknown {
  for (const path of paths) {
    const record = release.value(path);
    const value = isRecord(record) ? record[key] : undefined;
    if (value !== undefined) return value;
  }
  return undefined;
}

/** The name of any resource in messages and exemptions. A chart keeps that of its release when it is rendered. */
export function subjectOf(resource: ResourceValidationArgs): string {
  const named = insideOf(resource) ?? known(() => releaseOf(resource))?.value;
  return named?.subject ?? shownResource(resource);
}
