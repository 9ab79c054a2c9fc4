import { programRule } from "../../engine/rule";
import { releaseOf } from "../../read/releases";

/** Types of components whose objects register one by one, some of them only once the cluster exists. */
const bundle =
  /^kubernetes:(?:helm\.sh\/v4:Chart|yaml\/v2:Config(?:File|Group)|kustomize\/v2:Directory)$/;

/** The rules read the pods and volumes of a chart by its entry in the catalogue. */
export const chartsAreKnown = programRule(
  {
    name: "charts-are-known",
    description: "Lists releases whose pods and volumes the rules cannot check.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps:
      "check its memory limits, volumes and host access yourself, or add the chart to catalog/.",
    thresholds: {},
  },
  ({ inputs, resources }, _settings, report) => {
    for (const resource of inputs) {
      const release = releaseOf(resource);
      if (release === undefined || release.chart !== undefined) continue;
      const actual = `has the chart '${release.chartName}', of which only placement and persistence in the values are checked`;
      const { subject } = release;
      report({ subject, actual, expected: "a chart of the catalogue", urn: resource.urn });
    }
    for (const { type, name, urn, props } of resources.filter((one) => bundle.test(one.type))) {
      const hasObjects = resources.some(({ parent }) => parent?.urn === urn);
      if (hasObjects || Object.keys(props).length > 0) continue;
      const actual = "has objects that are unknown until the cluster exists";
      const fix = "run `hybrid preview --live` once the cluster exists.";
      report({ subject: `'${name}' (${type})`, actual, expected: "known objects", fix, urn });
    }
  },
);
