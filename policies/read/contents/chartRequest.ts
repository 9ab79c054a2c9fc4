import { unknownValue } from "../../../base/pulumi/engineValues";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { ChartSource } from "../../../base/render/chartSource";
import { RenderError } from "../../../base/render/errors";
import { isRecord, textOrEmpty, toStrings, valueAt } from "../../../base/values";
import { withoutGeneratedSuffix } from "../../engine/generatedNames";
import { isSecret, type RawInputs } from "../../engine/rawInputs";
import { standIn, textOfAsset } from "./hiddenValues";
import { locationInputs } from "./sources";

/** One of the renderings that the provider makes in the life of a chart. */
export interface Operation {
  readonly isUpgrade: boolean;
  /** Matches the values of `helm.sh/hook` whose objects it creates. */
  readonly hooks: RegExp;
}

/** The arguments of a `Release`, a `helm.v4.Chart` or a `helm.v3.Chart` in one form. */
export interface ChartRequest {
  readonly source: ChartSource;
  readonly name: string;
  readonly namespace: string;
  /** The texts of `valueYamlFiles`. */
  readonly valueTexts: readonly string[];
  /** With secrets and unknown values. */
  readonly values: unknown;
  readonly installation: Operation;
  /** Only a `Release` has upgrades. */
  readonly upgrade?: Operation;
  /** Whether an upgrade keeps values that the program no longer has. */
  readonly reusesValues: boolean;
  /** Whether the provider installs the files of the chart's folder `crds`. */
  readonly hasDefinitions: boolean;
  /** What a `helm.v3.Chart` states in place of the cluster's version and kinds. */
  readonly capabilities: { kubernetesVersion?: string; apiVersions?: readonly string[] };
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

function dependenciesOf(type: string, inputs: RawInputs): ChartSource["dependencies"] {
  if (inputs["dependencyUpdate"]) return "declared";
  return type === resourceType.chart ? "locked" : undefined;
}

function sourceOf(type: string, inputs: RawInputs): ChartSource {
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
    dependencies: dependenciesOf(type, inputs),
  };
}

/** Helm ignores the case of a hook's name. The provider's search for tests does not. */
const hooks = {
  none: /^$/,
  ofInstallation: /(pre|post)-install/i,
  ofUpgrade: /(pre|post)-upgrade/i,
  allButTests: /^(?!.*test)/,
  all: /./,
};

function operationsOf(
  type: string,
  inputs: RawInputs,
): Pick<ChartRequest, "installation" | "upgrade"> {
  if (type === resourceType.chart) return { installation: { isUpgrade: false, hooks: hooks.none } };
  if (type === resourceType.chartV3) {
    // It creates its hooks as ordinary objects.
    const created = inputs["includeTestHookResources"] ? hooks.all : hooks.allButTests;
    return { installation: { isUpgrade: false, hooks: created } };
  }
  // Despite their names, each of these inputs switches all hooks of one operation off.
  const unless = (key: string, own: RegExp): RegExp => (inputs[key] === true ? hooks.none : own);
  return {
    installation: { isUpgrade: false, hooks: unless("disableWebhooks", hooks.ofInstallation) },
    upgrade: { isUpgrade: true, hooks: unless("disableCRDHooks", hooks.ofUpgrade) },
  };
}

function capabilitiesOf({ kubeVersion, apiVersions }: RawInputs): ChartRequest["capabilities"] {
  if ([kubeVersion, apiVersions].flat().some(isHidden))
    throw new RenderError("its kubeVersion or apiVersions is secret or unknown");
  const [version, kinds] = [textOrEmpty(kubeVersion), toStrings(apiVersions)];
  return {
    ...(version !== "" && { kubernetesVersion: version }),
    ...(kinds.length > 0 && { apiVersions: kinds }),
  };
}

const nameOrStandIn = (input: unknown): string => (isHidden(input) ? standIn : textOrEmpty(input));

/** @throws RenderError for a chart that the pack must not render, or cannot render as the provider does */
export function chartRequestOf(type: string, pulumiName: string, inputs: RawInputs): ChartRequest {
  const hasPostRenderer = ["postrender", "postRenderer"].some((key) => inputs[key]);
  if (hasPostRenderer) throw new RenderError("a post-renderer changes its objects");
  const files = inputs["valueYamlFiles"] ?? [];
  if (!Array.isArray(files)) throw new RenderError("valueYamlFiles is secret or unknown");
  return {
    source: sourceOf(type, inputs),
    // A generated name differs in each preview.
    name: withoutGeneratedSuffix(nameOrStandIn(inputs["name"]), pulumiName) || pulumiName,
    namespace: nameOrStandIn(inputs["namespace"]) || "default",
    valueTexts: files.map((file: unknown, index) =>
      textOfAsset(isRecord(file) ? file : {}, `valueYamlFiles.${index}`),
    ),
    values: inputs["values"],
    ...operationsOf(type, inputs),
    reusesValues: Boolean(inputs["reuseValues"]) && inputs["resetValues"] !== true,
    hasDefinitions: inputs["skipCrds"] !== true && inputs["skipCRDRendering"] !== true,
    capabilities: capabilitiesOf(inputs),
  };
}
