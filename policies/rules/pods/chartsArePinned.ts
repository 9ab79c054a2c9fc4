import type { ResourceValidationArgs } from "@pulumi/policy";
import { isExactVersion, requestedVersion } from "../../../base/render/chartVersion";
import { localChart } from "../../../base/render/chartSource";
import { projectDirectory } from "../../../base/root";
import { locationInputs } from "../../read/contents/sources";
import { releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, textOrEmpty } from "../../../base/values";

/** A folder, an archive or the URL of an archive is one chart. The provider ignores the version there. */
function hasNoChoice(inputs: ResourceValidationArgs["props"]): boolean {
  const location = locationInputs(inputs);
  const source = {
    chart: textOrEmpty(location.chart),
    repository: textOrEmpty(location.repository),
  };
  if (source.chart === "") return false;
  const isArchiveUrl = /^https?:\/\/.*\.tgz$/.test(source.chart);
  return isArchiveUrl || localChart(source, projectDirectory()) !== undefined;
}

/** With a range or without a version, a later run may install another chart than the reviewed one. */
export const chartsArePinned = releaseRule(
  {
    name: "charts-are-pinned",
    description: "Every Helm release names one exact version of its chart.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "set the full version, such as `1.20.2`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const release = releaseOf(resource);
    if (release === undefined) return;
    const { subject } = release;
    collectUnknowns([
      () => {
        if (hasNoChoice(resource.props)) return;
        // On a running cluster, the provider has replaced a range by the version that it selects.
        const version = requestedVersion(
          release.version,
          textOrEmpty(resource.props["description"]),
        );
        if (isExactVersion(version)) return;
        const actual = `chart version is ${formatJson(version)}`;
        report({ subject, actual, expected: "one exact version" });
      },
      () => {
        if (resource.props["devel"] !== true) return;
        report({ subject, actual: "accepts development versions", expected: "releases only" });
      },
      () => {
        if (release.chartName !== "flux-instance") return;
        const artifact = release.value("instance.distribution.artifact");
        if (typeof artifact === "string" && !artifact.endsWith(":latest")) return;
        const actual = `its manifests are ${formatJson(artifact)}`;
        report({ subject, actual, expected: "an artifact of one tag" });
      },
    ]);
  },
);
