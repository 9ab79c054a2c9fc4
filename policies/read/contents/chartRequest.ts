import { unknownValue } from "../../../config/base/pulumi/engineValues";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import type { ChartSource } from "../../../config/base/render/fetchChart";
import { RenderError } from "../../../config/base/render/renderer";
import { isRecord, textOrEmpty, valueAt } from "../../../config/base/values";
import { withoutGeneratedSuffix } from "../../engine/generatedNames";
import { isSecret, type RawInputs } from "../../engine/rawInputs";
import { standIn, textOfAsset } from "./hiddenValues";
import { locationInputs } from "./sources";

/** The arguments of a `Release`, a `helm.v4.Chart` or a `helm.v3.Chart` in one form. */
export interface ChartRequest {
  readonly source: ChartSource;
  readonly name: string;
  readonly namespace: string;
  /** The texts of `valueYamlFiles`. */
  readonly valueTexts: readonly string[];
  /** With secrets and unknown values. */
  readonly values: unknown;
  /** Matches the values of `helm.sh/hook` whose objects Pulumi installs. */
  readonly installedHooks: RegExp;
}

const loginKeys = ["username", "password", "certFile", "keyFile", "caFile"];

const isHidden = (value: unknown): boolean => value === unknownValue || isSecret(value);

/** @param location the repository, or the URL of the chart */
function needsCredentials(options: unknown, location: string): boolean {
  if (loginKeys.some((key) => valueAt(options, key))) return true;
  const url = URL.parse(location);
  return url !== null && url.username + url.password !== "";
}

/** Helm's range for the newest version, also if that is a prerelease. */
const anyPrerelease = ">0.0.0-0";

function versionRange(version: string, inputs: RawInputs, options: unknown): string {
  if (version !== "") return version;
  const takesPrereleases = inputs["devel"] === true || valueAt(options, "devel") === true;
  return takesPrereleases ? anyPrerelease : "";
}

function sourceOf(inputs: RawInputs): ChartSource {
  const { options, chart: chartInput, repository: repositoryInput } = locationInputs(inputs);
  const versionInput = inputs["version"] ?? valueAt(options, "version");

  const chart = textOrEmpty(chartInput);
  const repository = textOrEmpty(repositoryInput);
  if (needsCredentials(options, repository || chart)) {
    throw new RenderError("its repository needs credentials");
  }
  if ([options, chartInput, repositoryInput, versionInput].some(isHidden)) {
    throw new RenderError("its source is secret or unknown");
  }
  return {
    chart: chart.trim(),
    // The provider ignores the repository of such a chart.
    repository: chart.startsWith("oci://") ? "" : repository,
    version: versionRange(textOrEmpty(versionInput).trim(), inputs, options),
    plainHttp: inputs["plainHttp"] === true,
  };
}

const hooks = {
  none: /^$/,
  ofDeployment: /install|upgrade/,
  allButTests: /^(?!.*test)/,
  all: /./,
};

function installedHooks(type: string, inputs: RawInputs): RegExp {
  if (type === resourceType.release)
    return inputs["disableWebhooks"] ? hooks.none : hooks.ofDeployment;
  if (type === resourceType.chart) return hooks.none;
  // A `helm.v3.Chart` creates its hooks as ordinary objects.
  return inputs["includeTestHookResources"] ? hooks.all : hooks.allButTests;
}

const nameOrStandIn = (input: unknown): string => (isHidden(input) ? standIn : textOrEmpty(input));

/** @throws RenderError for a chart that the pack must not render, or cannot render as the provider does */
export function chartRequestOf(type: string, pulumiName: string, inputs: RawInputs): ChartRequest {
  const hasPostRenderer = ["postrender", "postRenderer"].some((key) => inputs[key]);
  if (hasPostRenderer) throw new RenderError("a post-renderer changes its objects");
  const files = inputs["valueYamlFiles"] ?? [];
  if (!Array.isArray(files)) throw new RenderError("valueYamlFiles is secret or unknown");
  return {
    source: sourceOf(inputs),
    // A generated name differs in each preview.
    name: withoutGeneratedSuffix(nameOrStandIn(inputs["name"]), pulumiName) || pulumiName,
    namespace: nameOrStandIn(inputs["namespace"]) || "default",
    valueTexts: files.map((file: unknown, index) =>
      textOfAsset(isRecord(file) ? file : {}, `valueYamlFiles.${index}`),
    ),
    values: inputs["values"],
    installedHooks: installedHooks(type, inputs),
  };
}
