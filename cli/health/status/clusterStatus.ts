import type { Wanted } from "../../stack/wantedSettings";
import type { ClusterReader } from "../pods/podReport";
import { runningBackups } from "../runningBackups";
import { withAllowances } from "./allowances";
import { withBackups } from "./backups";
import { frozenReport } from "./components/etcd";
import { askEnvoys, withEnvoys } from "./envoy";
import { judge } from "./judge";
import { withModels } from "./models";
import { readOperators, withOperators } from "./operators";
import { withOutdatedPods } from "./outdatedPods";
import { withQuotes } from "./quotes";
import { askReboots, type TalosAccess, withReboots } from "./reboots";
import type { Report } from "./report";
import { hasOpenRestore, withRestore } from "./restore";
import { readSnapshot, type Snapshot } from "./snapshot";

export interface Status {
  readonly cluster: Snapshot;
  /** Safe to print. */
  readonly report: Report;
}

/** @param talos without it, only Kubernetes is asked */
export async function statusThrough(
  api: ClusterReader,
  wanted: Wanted,
  talos?: TalosAccess,
): Promise<Status> {
  const [cluster, lists] = await Promise.all([
    readSnapshot(api, wanted.settings),
    readOperators(api),
  ]);
  const hasPostgres = cluster.lists.databases.length > 0;
  const settings = (hasPostgres ? undefined : wanted.withoutPostgres) ?? wanted.settings;
  const context = { ...wanted, settings, cluster, hasOpenRestore: hasOpenRestore(wanted, cluster) };
  const { frozenSeconds } = cluster.clocks;
  if (frozenSeconds !== undefined)
    return { cluster, report: await withQuotes(api, frozenReport(judge(context), frozenSeconds)) };
  const externalSecrets = lists
    .filter(({ resource }) => resource === "externalsecrets.external-secrets.io")
    .flatMap(({ objects }) => objects);
  const [own, envoys, running, reboots] = await Promise.all([
    withModels(api, context, judge(context)).then((report) =>
      withOutdatedPods(api, context, report, externalSecrets),
    ),
    askEnvoys(api, context),
    runningBackups(api, cluster.lists),
    askReboots(context, talos),
  ]);
  const judged = withEnvoys(withOperators(context, withReboots(own, reboots), lists), envoys);
  const report = withBackups(context, withAllowances(context, judged), running);
  return { cluster, report: await withQuotes(api, withRestore(context, report)) };
}
