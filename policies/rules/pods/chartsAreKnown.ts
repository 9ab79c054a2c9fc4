import { contentRule } from "../../engine/contentRule";
import { insideOf } from "../../read/contents/inside";
import { releaseOf } from "../../read/releases";

/** Types of components whose objects register one by one, some of them only once the cluster exists. */
const bundle =
  /^kubernetes:(?:helm\.sh\/v4:Chart|yaml\/v2:Config(?:File|Group)|kustomize\/v2:Directory)$/;

/** The rules read the pods and volumes of a chart as Helm renders them, or by its entry in the catalogue. */
export const chartsAreKnown = contentRule(
  {
    name: "charts-are-known",
    description: "Lists the Helm releases whose pods and volumes the rules cannot check.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "remove that cause, or check its placement and volumes yourself.",
    thresholds: {},
  },
  ({ inputs, resources }, _settings, report) => {
    for (const resource of inputs) {
      const release = releaseOf(resource);
      if (release === undefined || release.chart !== undefined) continue;
      const actual = `has the chart '${release.chartName}', of which only placement and persistence in the values are checked`;
      const doubt = insideOf(resource)?.doubt;
      report({
        subject: release.subject,
        actual: doubt === undefined ? actual : `${actual}, because ${doubt}`,
        expected: "a rendered chart",
        urn: resource.urn,
      });
    }
    for (const { type, name, urn, props } of resources.filter((resource) =>
      bundle.test(resource.type),
    )) {
      const hasObjects = inputs.some(({ opts }) => opts.parent === urn);
      if (hasObjects || Object.keys(props).length > 0) continue;
      const actual = "has objects that are unknown until the cluster exists";
      const fix = "run `hybrid preview --live` once the cluster exists.";
      report({ subject: `'${name}' (${type})`, actual, expected: "known objects", fix, urn });
    }
  },
);
