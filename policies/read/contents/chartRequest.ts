import { unknownValue } from "../../../config/base/pulumi/engineValues";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import type { ChartSource } from "../../../config/base/render/fetchChart";
import { RenderError } from "../../../config/base/render/renderer";
import { isRecord, textOrEmpty, valueAt } from "../../../config/base/values";
import { withoutGeneratedSuffix } from "../../engine/generatedNames";
import { isSecret, type RawInputs } from "../../engine/rawInputs";
import { standIn, textOfAsset } from "./hiddenValues";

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

function sourceOf(inputs: RawInputs): ChartSource {
  const options = inputs["repositoryOpts"] ?? inputs["fetchOpts"];
  const parts = {
    chart: inputs["path"] ?? inputs["chart"],
    repository: valueAt(options, "repo") ?? inputs["repo"],
    version: inputs["version"] ?? valueAt(options, "version"),
  };
  const [chart = "", repository = "", version = ""] = Object.values(parts).map(textOrEmpty);
  const hasLogin = loginKeys.some((key) => valueAt(options, key));
  const url = URL.parse(repository || chart);
  if (hasLogin || url?.username || url?.password)
    throw new RenderError("its repository needs credentials");
  if ([options, ...Object.values(parts)].some(isHidden))
    throw new RenderError("its source is secret or unknown");
  const isPrerelease = inputs["devel"] === true || valueAt(options, "devel") === true;
  return {
    chart: chart.trim(),
    // The provider ignores the repository of such a chart.
    repository: chart.startsWith("oci://") ? "" : repository,
    version: version.trim() || (isPrerelease ? ">0.0.0-0" : ""),
    plainHttp: inputs["plainHttp"] === true,
  };
}

function installedHooks(type: string, inputs: RawInputs): RegExp {
  const none = /^$/;
  if (type === resourceType.release) return inputs["disableWebhooks"] ? none : /install|upgrade/;
  if (type === resourceType.chart) return none;
  // A `helm.v3.Chart` creates its hooks as ordinary objects.
  return inputs["includeTestHookResources"] ? /./ : /^(?!.*test)/;
}

/** @throws RenderError for a chart that the pack must not render, or cannot render as the provider does */
export function chartRequestOf(type: string, pulumiName: string, inputs: RawInputs): ChartRequest {
  if (inputs["postrender"] || inputs["postRenderer"])
    throw new RenderError("a post-renderer changes its objects");
  const nameAt = (key: string): string =>
    isHidden(inputs[key]) ? standIn : textOrEmpty(inputs[key]);
  const files = inputs["valueYamlFiles"] ?? [];
  if (!Array.isArray(files)) throw new RenderError("valueYamlFiles is secret or unknown");
  return {
    source: sourceOf(inputs),
    // A generated name differs in each preview.
    name: withoutGeneratedSuffix(nameAt("name"), pulumiName) || pulumiName,
    namespace: nameAt("namespace") || "default",
    valueTexts: files.map((file: unknown, index) =>
      textOfAsset(isRecord(file) ? file : {}, `valueYamlFiles.${index}`),
    ),
    values: inputs["values"],
    installedHooks: installedHooks(type, inputs),
  };
}
