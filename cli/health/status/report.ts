import { exitCodes } from "../../base/command/exitCodes";
import type { ResticProgress } from "../../stack/cluster/resticProgress";
import type { DiskUse } from "./disks";

/* The judgement of a cluster. `hybrid status --json` prints it, and docs/operate/everyday.md#status describes it. */

/** From the worst to the best. */
const outcomes = {
  missing: "failure",
  down: "failure",
  degraded: "failure",
  unknown: "incomplete",
  starting: "incomplete",
  pending: "incomplete",
  ready: "success",
  idle: "success",
  scheduled: "success",
  stopped: "success",
} as const;

export type State = keyof typeof outcomes;

export const outcomeOf = (state: State): (typeof outcomes)[State] => outcomes[state];

export const worstOf = (states: readonly State[]): State =>
  (Object.keys(outcomes) as State[]).find((state) => states.includes(state)) ?? "ready";

export type ProblemKind =
  | "image"
  | "crash"
  | "memory"
  | "room"
  | "node"
  | "volume"
  | "device"
  | "database"
  | "quorum"
  | "secret"
  | "unready"
  | "refused"
  | "starting"
  | "missing"
  | "scaled"
  | "undeployed"
  | "job"
  | "backup"
  | "route"
  | "certificate"
  | "dns"
  | "flux"
  | "operator"
  | "reboot"
  | "restore";

export interface Problem {
  readonly kind: ProblemKind;
  /** The state that it causes. */
  readonly state: State;
  readonly cause: string;
  /** What still works, and what does not. */
  readonly impact?: string;
  readonly next: string;
  /** `next` links to a runbook, so the row of a service adds no link of its own. */
  readonly hasRunbook?: true;
  /** In the words of Kubernetes or of an operator. */
  readonly detail?: string | undefined;
  /** The namespace whose secrets `detail` and `lastLines` could contain. */
  readonly namespace?: string;
  /** The log that explains it. */
  readonly log?: { readonly pod: string; readonly container: string; readonly previous: boolean };
  readonly logCommand?: string;
  readonly lastLines?: readonly string[];
  /** Advice that rests on words in `lastLines`. */
  readonly guess?: string;
  /** It fails only because it has lasted, which is no failure of a deployment. */
  readonly isOverdue?: true;
  /** The Certificate that it reports, as `<namespace>/<name>`. */
  readonly certificate?: string;
  /** The entry of `hybrid:apps` whose keys can mend what the log says. */
  readonly entry?: string;
}

export interface Note {
  readonly name: string;
  readonly kind:
    | "disk"
    | "restarts"
    | "clock"
    | "bucket"
    | "backup-test"
    | "role"
    | "reboot"
    | "route"
    | "secret"
    | "allowance";
  readonly text: string;
  readonly next: string;
}

interface Judged {
  readonly name: string;
  readonly state: State;
  readonly problems: readonly Problem[];
}

export interface NodeStatus extends Judged {
  readonly role: string;
  readonly site: string;
  readonly address: string;
  /** Of Talos and of Kubernetes. */
  readonly version: string;
}

export interface BackupStatus {
  readonly kind: string;
  /** Of a claim or a database, if the row can have several. */
  readonly name?: string;
  /** `ok` without a time: none has run yet. `continuous`: the changes since the last one are saved too. `running` replaces the last two. */
  readonly state: "ok" | "continuous" | "running" | "overdue" | "failed";
  /** Of the backup that runs now. Empty if its log cannot be read. */
  readonly progress?: Partial<ResticProgress>;
  /** The end of the last one that has succeeded. */
  readonly time?: string;
  readonly ageSeconds?: number;
}

/** A part of the platform, an application, or the workloads of another namespace. */
export interface ServiceStatus extends Judged {
  /** `external`: an entry with `workloads: external`. `cluster`: from `custom/`, Git or Helm, without an entry. */
  readonly source: "stack" | "external" | "cluster" | "tenant";
  readonly version: string;
  readonly urls: readonly string[];
  readonly readyPods: number;
  readonly wantedPods: number;
  readonly backups?: readonly BackupStatus[];
}

export interface ObjectStatus extends Judged {
  readonly source: "cluster" | "tenant";
}

export interface ModelStatus {
  readonly name: string;
  readonly state: "ready" | "downloading" | "failed" | "unknown";
}

export interface Report {
  readonly cluster: string;
  readonly nodes: readonly NodeStatus[];
  readonly platform: readonly ServiceStatus[];
  readonly applications: readonly ServiceStatus[];
  /** Only the objects that are not ready. */
  readonly flux: readonly ObjectStatus[];
  /** Only those whose operator reports a failure, and unfinished Jobs. */
  readonly objects: readonly ObjectStatus[];
  /** Of the nodes that answer. Empty without the right `nodes/proxy`. */
  readonly disks: readonly DiskUse[];
  /** The shares on machines that `disks` lacks. Absent if there are none. */
  readonly unmeasuredShares?: readonly string[];
  readonly models?: readonly ModelStatus[];
  readonly notes: readonly Note[];
  /** The lists that the API server refused, each with the reason. */
  readonly unread: readonly string[];
}

export type Subject = NodeStatus | ServiceStatus | ObjectStatus;

export const subjectsOf = (report: Report): readonly Subject[] => [
  ...report.nodes,
  ...report.platform,
  ...report.applications,
  ...report.flux,
  ...report.objects,
];

/** What a tenant runs is not the owner's to mend. */
export const isOfOwner = (subject: Subject): boolean =>
  !("source" in subject && subject.source === "tenant");

export function exitCodeOfReport(report: Report): number {
  const states = subjectsOf(report)
    .filter(isOfOwner)
    .map(({ state }) => state);
  return exitCodes[outcomeOf(worstOf(report.unread.length > 0 ? [...states, "pending"] : states))];
}

/**
 * Whether something that `hybrid up` deploys has failed. What follows a deployment does not count: entries in Vault,
 * the unsealing of Vault, the next run of a job or a backup, and the pods of Git or Helm.
 */
export const hasFailedDeployment = (report: Report): boolean =>
  subjectsOf(report).some(
    (subject) =>
      (!("source" in subject) || subject.source === "stack") &&
      subject.problems.some(
        ({ kind, state, isOverdue }) =>
          outcomeOf(state) === "failure" &&
          !isOverdue &&
          !["secret", "job", "backup"].includes(kind),
      ),
  );
