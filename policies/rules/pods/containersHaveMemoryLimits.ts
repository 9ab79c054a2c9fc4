import { releaseRule } from "../../engine/releaseRule";
import { valueAt } from "../../../base/values";
import { eachContainer, eachWorkload } from "../../read/workloads";

/** When memory is short, Talos kills pods with a container without a memory limit first. */
export const containersHaveMemoryLimits = releaseRule(
  {
    name: "containers-have-memory-limits",
    description: "Every pod has a memory limit, either for the whole pod or for each container.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "set `resources.limits.memory` of the container, or of the pod.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    eachWorkload(resource, ({ subject, podSpec }) => {
      if (valueAt(podSpec, "resources", "limits", "memory") !== undefined) return;
      eachContainer(podSpec, ({ name, isInit, container }) => {
        if (valueAt(container, "resources", "limits", "memory") !== undefined) return;
        const key = valueAt(container, "resourcesKey");
        report({
          fix: typeof key === "string" ? `set ${key}.limits.memory.` : undefined,
          subject: `${subject} ${isInit ? "init container" : "container"} '${name}'`,
          actual: "has no memory limit",
          expected: "resources.limits.memory",
        });
      });
    });
  },
);
