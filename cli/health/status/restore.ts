import { recordName } from "../../../config/base/pulumi/restoreRun";
import { steps } from "../../backups/loss/record";
import { findNamed } from "../../stack/cluster/objects";
import { daySeconds, limited, recreate, type StatusContext, up } from "./context";
import type { ProblemKind, Report, Subject } from "./report";

/** A restore defers objects, and refuses pods, backups and Flux. */
const ofRestore: readonly ProblemKind[] = ["missing", "refused", "route", "backup", "flux"];

/** During an unfinished restore, `hybrid up` and `hybrid replace-node` refuse to run, and only the restore releases what it holds back. */
export function withRestore(context: StatusContext, report: Report): Report {
  const record = findNamed(context.cluster.lists.restores, recordName);
  const hasEnded = record === undefined || record.data?.[steps.end] !== undefined;
  if (hasEnded && !context.isRestoring) return report;
  const next = `hybrid restore --stack ${context.stack}`;
  const advised = <Own extends Subject>(subject: Own): Own => ({
    ...subject,
    problems: subject.problems.map((problem) => ({
      ...problem,
      next: ofRestore.includes(problem.kind)
        ? next
        : problem.next
            .replaceAll(recreate(context), next)
            .replaceAll(up(context), next)
            .replace(/hybrid replace-node .*/, "docs/runbooks/disaster.md#a-survivor-is-off"),
    })),
  });
  const wait = { kind: "restore", state: "pending", cause: "it has not ended", next } as const;
  const problem = limited(
    context.cluster,
    wait,
    record?.metadata?.creationTimestamp,
    "degraded",
    daySeconds,
  );
  const counts = { version: "", urls: [], readyPods: 0, wantedPods: 0 };
  return {
    ...report,
    nodes: report.nodes.map(advised),
    platform: [
      ...report.platform.map(advised),
      { name: "restore", source: "stack", state: problem.state, problems: [problem], ...counts },
    ],
    applications: report.applications.map(advised),
    // A test refuses to run meanwhile.
    notes: report.notes.filter(({ kind }) => kind !== "backup-test"),
    flux: report.flux.map(advised),
    objects: report.objects.map(advised),
  };
}
