import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { credentialsIn, credentialsInText } from "./credentials";
import { type RenderOptions, runRenderer } from "./renderer";

export interface ChartRelease {
  readonly name: string;
  readonly namespace: string;
  /** The texts of files with values. `values` overrides them. */
  readonly valueTexts?: readonly string[];
  readonly values: unknown;
  readonly kubernetesVersion: string;
  /** What the cluster serves besides Helm's defaults, such as `apps/v1/Deployment`. */
  readonly apiVersions?: readonly string[];
  /** Includes the files of the chart's folder `crds`. */
  readonly hasDefinitions?: boolean;
  readonly skipsSchema?: boolean;
  /** Sets `.Release.IsUpgrade`. */
  readonly isUpgrade?: boolean;
}

/**
 * Whether Helm refused a chart because its schema has a `$ref` to a file or URL. The older Helm inside Pulumi's
 * Kubernetes plugin follows such a reference, and installs the chart.
 */
export const hasExternalSchema = (error: string): boolean =>
  error.includes("external schema $ref resolution is not supported");

function writeValues(text: string, scratch: string): string {
  const file = path.join(mkdtempSync(path.join(scratch, "values-")), "values.yaml");
  writeFileSync(file, text);
  return file;
}

/**
 * Renders a chart without a cluster. So `lookup` finds no object, as in a first installation.
 *
 * @param chart the path of its folder or archive
 * @returns its YAML documents, with all hooks
 * @throws RenderError or MissingProgramError
 */
export function renderChart(
  chart: string,
  release: ChartRelease,
  options: RenderOptions,
): Promise<string> {
  const { name, namespace, valueTexts = [], apiVersions = [] } = release;
  const valueFiles = valueTexts.map((text) => writeValues(text, options.scratch));
  const flags = [
    `--namespace=${namespace}`,
    `--kube-version=${release.kubernetesVersion}`,
    ...apiVersions.map((version) => `--api-versions=${version}`),
    // Helm reads this flag as a line of CSV.
    ...valueFiles.map((file) => `--values="${file.replaceAll('"', '""')}"`),
    "--values=-",
    ...(release.hasDefinitions ? ["--include-crds"] : []),
    ...(release.skipsSchema ? ["--skip-schema-validation"] : []),
    ...(release.isUpgrade ? ["--is-upgrade"] : []),
  ];
  const input = JSON.stringify(release.values ?? {});
  const credentials = (): readonly string[] => [
    ...credentialsIn(release.values),
    ...valueTexts.flatMap(credentialsInText),
  ];
  const args = ["template", ...flags, "--", name, chart];
  return runRenderer("helm", args, options, { input, credentials });
}
