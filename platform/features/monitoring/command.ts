import { exitCodes, UsageError } from "../../../cli/base/command/exitCodes";
import type { FeatureInvocation } from "../../../cli/stack/featureCommand";
import { placementOf } from "../../../config/model/nodes/placement";
import { exportDashboards } from "./dashboards/export";
import { prometheusName, watcherName, watcherSite } from "./prometheus";
import { type Monitoring, receiversOf } from "./schema";
import { sendTestAlerts } from "./testAlert";

export async function testAlerts(invocation: FeatureInvocation<Monitoring>): Promise<number> {
  const { own, settings, cluster, terminal } = invocation;
  if (receiversOf(own).length === 0) {
    throw new UsageError(
      "monitoring.alerts: expected email, ntfy or webhook, got none",
      "set one of them, and run 'hybrid up'",
    );
  }
  await cluster.announce();
  const hasWatcher = watcherSite(settings, own.site ?? placementOf(settings).bulkSite);
  const senders = hasWatcher ? [prometheusName, watcherName] : [prometheusName];
  const results = await sendTestAlerts(senders, invocation, own);
  for (const { sender, failure } of results) terminal.print(`${sender}: ${failure ?? "sent"}`);
  const hasFailed = results.some(({ failure }) => failure !== undefined);
  return hasFailed ? exitCodes.failure : exitCodes.success;
}

/** Also the command of `hybrid:telemetry`. */
export function writeDashboards({
  directory,
  stack,
  settings,
  terminal,
}: FeatureInvocation): number {
  terminal.print(exportDashboards(directory, stack, settings).join("\n"));
  return exitCodes.success;
}
