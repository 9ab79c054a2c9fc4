import type { CoreSettings } from "../../../../config/sections/settings";
import {
  kubernetesTargets,
  nodeExporterTarget,
  podTargets,
  probeMetrics,
  tunnelMetric,
} from "../collection/targets";

/** The names that alerts and dashboards of a stack can use, besides those of other features. */
export const collectedMetrics = (core: CoreSettings): readonly string[] => [
  "up",
  tunnelMetric,
  ...probeMetrics,
  ...[nodeExporterTarget(0), ...kubernetesTargets, ...podTargets(core, "")].flatMap(
    ({ metrics }) => metrics,
  ),
];
