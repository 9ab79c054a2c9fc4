import { isExactVersion, requestedVersion } from "../../../catalog/chartVersion";
import { releaseOf } from "../../read/releases";
import { releaseRule } from "../../engine/releaseRule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, textOrEmpty } from "../../../config/base/values";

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
