import { exitCodes, UsageError } from "../../cli/base/command/exitCodes";
import type { FeatureCommand } from "../../cli/stack/featureCommand";
import { kubeconfigFiles } from "../../cli/stack/cluster/kubeconfigFiles";
import { ensureTools } from "../../cli/base/tools/ensureTools";
import { placementOf } from "../../config/planning/placement";
import { formatValue } from "../../config/problem";
import { exportDashboards } from "./dashboards/export";
import { prometheusName, watcherName, watcherSite } from "./prometheus";
import type { Monitoring } from "./schema";
import { sendTestAlerts } from "./testAlert";

const usage = "hybrid monitoring test, or hybrid monitoring dashboards";

const test: FeatureCommand<Monitoring> = async ({ own, settings, interruption }) => {
  const { email, ntfy, webhook } = own.alerts;
  if (email === undefined && ntfy !== true && webhook !== true) {
    throw new UsageError(
      "monitoring.alerts: expected email, ntfy or webhook, got none. Fix: set one of them, and run 'hybrid up'",
    );
  }
  await ensureTools(["kubectl"], interruption);
  const kubeconfig = kubeconfigFiles();
  console.log(`using the cluster of ${kubeconfig}`);
  const hasWatcher = watcherSite(settings, own.site ?? placementOf(settings).bulkSite);
  const senders = hasWatcher ? [prometheusName, watcherName] : [prometheusName];
  const results = await sendTestAlerts(senders, { kubeconfig, signal: interruption });
  for (const { sender, failure } of results) console.log(`${sender}: ${failure ?? "sent"}`);
  const hasFailed = results.some(({ failure }) => failure !== undefined);
  return hasFailed ? exitCodes.failure : exitCodes.success;
};

const command: FeatureCommand<Monitoring> = (context) => {
  const { args } = context;
  if (args.join(" ") === "test") return test(context);
  if (args.join(" ") === "dashboards") {
    exportDashboards(context.directory, context.stack, context.settings);
    return Promise.resolve(exitCodes.success);
  }
  throw new UsageError(
    `monitoring: expected a command, got ${formatValue(args.join(" "))}. Fix: ${usage}`,
  );
};

export default command;
