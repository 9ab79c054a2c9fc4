import { contentRule } from "../../engine/contentRule";
import { insideOf } from "../../read/contents/inside";
import { subjectOf } from "../../read/releases";
import { yamlFailure } from "../../read/yamlBundles";

/** Otherwise a violation inside of a chart would pass whenever its repository or this machine has a fault. */
export const chartsAreRendered = contentRule(
  {
    name: "charts-are-rendered",
    description:
      "No failed download, missing renderer, or limit of time or size hides the objects of a chart, a Kustomize directory or YAML.",
    severity: "high",
    noAdmissionPolicy: "It reads the sources of charts.",
    remediationSteps: "remove that cause, and repeat the preview.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    for (const resource of inputs) {
      const inside = insideOf(resource);
      const failure = inside === undefined ? yamlFailure(resource) : inside.failure;
      if (failure === undefined) continue;
      report({
        subject: subjectOf(resource),
        actual: `is not checked, because ${failure.problem}`,
        expected: "objects that the rules can read",
        fix: failure.fix && `${failure.fix}.`,
        urn: resource.urn,
      });
    }
  },
);
