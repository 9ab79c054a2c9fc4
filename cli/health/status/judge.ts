import { shareName } from "../../../config/model/storage/machineShares";
import { machineSharesOf } from "../../../config/model/storage/shares";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { coreNamespaces, namespaceOwners } from "../../../config/model/cluster/installedParts";
import { judgeEntry, judgeNamespace } from "./applications";
import { afterRestore, type StatusContext } from "./context";
import { judgeFlux } from "./flux";
import { otherCertificates } from "./hostnames";
import { judgeNodes } from "./nodes";
import { notesOf } from "./notes";
import { judgePlatform } from "./platform";
import type { Report } from "./report";
import { judgeSetupJobs } from "./setupJobs";
import { workloadsOf } from "./workloads";

/** Compares the stack file with the objects of a cluster. The texts of the result are not yet safe to print. */
export function judge(context: StatusContext): Report {
  const { settings, cluster } = context;
  const { isOfTenant } = cluster;
  const workloads = workloadsOf(cluster);
  const entries = resolvedAppsOf(settings);
  const stated = new Set(entries.map(({ app }) => app.name));
  const rest = new Set([...workloads].flatMap(([name, own]) => (stated.has(name) ? [] : own)));
  const platform = judgePlatform(context, rest);

  const others = Map.groupBy([...rest], ({ namespace }) => namespace);
  const reserved = new Set([...stated, ...coreNamespaces, ...namespaceOwners(settings).keys()]);
  const hasJobs = (name: string): boolean =>
    !reserved.has(name) && cluster.in(name, "cronJobs").length > 0;
  const withoutEntry = [...workloads.keys()]
    .filter((name) => others.has(name) || hasJobs(name))
    .map((name) =>
      judgeNamespace(
        context,
        name,
        isOfTenant(name) ? "tenant" : "cluster",
        others.get(name) ?? [],
      ),
    );
  const applications = [
    ...entries.map((entry) => judgeEntry(context, entry, workloads.get(entry.app.name) ?? [])),
    ...withoutEntry,
  ];
  const unmeasuredShares = machineSharesOf(settings)
    .map(shareName)
    .filter((name) => !cluster.disks.some(({ share }) => share === name));
  return {
    cluster: settings.cluster.name,
    nodes: judgeNodes(context),
    platform,
    applications,
    flux: judgeFlux(cluster),
    objects: otherCertificates(context, [...platform, ...applications]).concat(
      judgeSetupJobs(context),
    ),
    disks: cluster.disks,
    ...(unmeasuredShares.length > 0 && { unmeasuredShares }),
    notes: notesOf(afterRestore(context)).filter(({ name }) => !isOfTenant(name)),
    unread: Object.entries(cluster.unread).map(([list, reason]) => `${list}: ${reason}`),
  };
}
