import { exitCodes, UsageError } from "../../cli/base/command/exitCodes";
import type { FeatureCommand } from "../../cli/stack/featureCommand";
import { formatValue } from "../../config/problem";
import { exportDashboards } from "../monitoring/dashboards/export";

const command: FeatureCommand = ({ args, directory, stack, settings }) => {
  if (args.join(" ") !== "dashboards") {
    throw new UsageError(
      `telemetry: expected a command, got ${formatValue(args.join(" "))}. Fix: hybrid telemetry dashboards`,
    );
  }
  exportDashboards(directory, stack, settings);
  return Promise.resolve(exitCodes.success);
};

export default command;
