import { recordName } from "../../../config/run/restoreRun";
import { steps } from "../../backups/loss/record";
import { findNamed } from "../../stack/cluster/objects";
import type { Wanted } from "../../stack/wantedSettings";
import { daySeconds, limited, restoreCommand, type StatusContext } from "./context";
import type { Problem, ProblemKind, Report, Subject } from "./report";
import type { Snapshot } from "./snapshot";

/** A restore defers objects, and refuses pods, backups and Flux. Only its end mends these problems. */
const causedByRestore: readonly ProblemKind[] = ["missing", "refused", "route", "backup", "flux"];

const recordIn = (cluster: Snapshot) => findNamed(cluster.lists.restores, recordName);

/** Whether the project or the cluster knows of a restore that has not ended. */
export function hasOpenRestore({ isRestoring }: Wanted, cluster: Snapshot): boolean {
  const record = recordIn(cluster);
  return isRestoring === true || (record !== undefined && record.data?.[steps.end] === undefined);
}

/** Adds a row for an open restore, and names the restore as the next step of the problems that it causes. */
export function withRestore(context: StatusContext, report: Report): Report {
  if (!context.hasOpenRestore) return report;
  const { cluster } = context;
  const next = restoreCommand(context);
  const advised = <Own extends Subject>(subject: Own): Own => ({
    ...subject,
    problems: subject.problems.map((problem) =>
      causedByRestore.includes(problem.kind) ? { ...problem, next } : problem,
    ),
  });
  const wait: Problem = { kind: "restore", state: "pending", cause: "it has not ended", next };
  const start = recordIn(cluster)?.metadata?.creationTimestamp;
  const problem = limited(cluster, wait, start, "degraded", daySeconds);
  const counts = { version: "", urls: [], readyPods: 0, wantedPods: 0 };
  return {
    ...report,
    nodes: report.nodes.map(advised),
    platform: [
      ...report.platform.map(advised),
      { name: "restore", source: "stack", state: problem.state, problems: [problem], ...counts },
    ],
    applications: report.applications.map(advised),
    // `hybrid backup --test` refuses to run meanwhile.
    notes: report.notes.filter(({ kind }) => kind !== "backup-test"),
    flux: report.flux.map(advised),
    objects: report.objects.map(advised),
  };
}
