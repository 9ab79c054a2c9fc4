import { ageText, sizeText } from "../../base/terminal/amounts";
import { table, titledTable } from "../../base/terminal/table";
import { progressText } from "../../stack/cluster/resticProgress";
import { type DiskUse, shareOf, withPartitions } from "./disks";
import {
  isOfOwner,
  type NodeStatus,
  outcomeOf,
  type Problem,
  type Report,
  type ServiceStatus,
  type State,
  subjectsOf,
} from "./report";

const stateText = (state: State): string =>
  outcomeOf(state) === "failure" ? state.toUpperCase() : state;

const nodeRow = ({ name, state, role, site, address, version }: NodeStatus): readonly string[] => [
  name,
  stateText(state),
  role,
  site,
  address,
  version,
];

const origins = { stack: "", external: "", cluster: "(no entry)", tenant: "(tenant)" } as const;

/** The worst of its parts, which is otherwise the oldest. */
function backupText({ backups = [] }: ServiceStatus): string {
  const has = (state: string): boolean => backups.some((backup) => backup.state === state);
  if (has("failed")) return "backup FAILED";
  if (has("overdue")) return "backup OVERDUE";
  if (has("running") || backups.some(({ progress }) => progress)) return "backup running";
  if (!has("ok")) return has("continuous") ? "backup continuous" : "";
  const ages = backups
    .filter(({ state }) => state === "ok")
    .map((backup) => backup.ageSeconds ?? Infinity);
  return ages.includes(Infinity) ? "no backup yet" : `backup ${ageText(Math.max(...ages))}`;
}

function serviceRow(service: ServiceStatus): readonly string[] {
  const { name, state, readyPods, wantedPods, version, urls, source } = service;
  const pods = wantedPods > 0 ? `${readyPods}/${wantedPods}` : "";
  const more = urls.length > 2 ? `and ${urls.length - 2} more` : "";
  const notes = [...urls.slice(0, 2), more, origins[source]].filter(Boolean).join(" ");
  return [name, stateText(state), pods, version, notes, backupText(service)];
}

const serviceTable = (title: string, services: readonly ServiceStatus[]): readonly string[] =>
  titledTable(`\n${title}`, services.map(serviceRow));

function runningSection({ platform, applications }: Report): readonly string[] {
  const rows = [...platform, ...applications].flatMap(({ name: row, backups = [] }) =>
    backups.flatMap(({ kind, name = "", progress }) =>
      progress ? [[row, `${kind} ${name}`.trim(), progressText(progress)]] : [],
    ),
  );
  return titledTable("\nRunning backups", rows);
}

function problemText(problem: Problem): string {
  const { cause, impact, detail, lastLines = [], guess, logCommand, next } = problem;
  return [
    cause,
    ...(detail ? [detail] : []),
    ...lastLines.map((line) => `| ${line}`),
    ...(guess ? [`Guess: ${guess}`] : []),
    ...(impact ? [`Impact: ${impact}`] : []),
    ...(logCommand && !next.includes(logCommand) ? [`Log: ${logCommand}`] : []),
  ].join("\n    ");
}

/** Subjects with the same problem share its lines, as many do while a node is lost. Problems share their next step. */
function problemSection(report: Report, title: string, isFailure: boolean): readonly string[] {
  const all = subjectsOf(report)
    .filter(isOfOwner)
    .flatMap(({ name, problems }) => problems.map((problem) => ({ name, problem })))
    .filter(({ problem }) => (outcomeOf(problem.state) === "failure") === isFailure);
  const lines = [...Map.groupBy(all, ({ problem }) => problem.next)].flatMap(([next, withNext]) => [
    ...[...Map.groupBy(withNext, ({ problem }) => problemText(problem))].map(
      ([text, group]) => `  ${[...new Set(group.map(({ name }) => name))].join(", ")}: ${text}`,
    ),
    `    Next: ${next}`,
  ]);
  return lines.length === 0 ? [] : ["", title, ...lines];
}

function diskTitle({ share, machine, namespace, name }: DiskUse): string {
  if (share) return `share ${share}`;
  if (machine) return `volumes on ${machine}`;
  return namespace ? `${namespace}/${name}` : name;
}

const diskRow = (disk: DiskUse): readonly string[] => [
  diskTitle(disk),
  `${Math.floor(100 * shareOf(disk))} %`.padStart(5),
  `${sizeText(disk.usedBytes)} of ${sizeText(disk.sizeBytes)}`,
];

function diskSection({ disks, nodes, unmeasuredShares = [] }: Report): readonly string[] {
  if (disks.length === 0)
    return ["", "Disks: their use is unknown (docs/operate/everyday.md#disks)"];
  const unknown = nodes.filter(
    ({ name }) => !disks.some((disk) => !disk.namespace && disk.name === name),
  );
  return titledTable("\nDisks", [
    ...unknown.map(({ name }) => [name, "", "unknown"]),
    ...withPartitions(disks).map(diskRow),
    ...unmeasuredShares.map((name) => [`share ${name}`, "", "unknown"]),
  ]);
}

const noteSection = (notes: Report["notes"]): readonly string[] => [
  ...(notes.length > 0 ? ["", "Notes"] : []),
  ...notes.flatMap(({ name, text, next }) => [`  ${name}: ${text}`, `    Next: ${next}`]),
];

function conclusion(report: Report): string {
  const own = subjectsOf(report).filter(isOfOwner);
  const counts = (["down", "missing", "degraded", "unknown", "starting", "pending"] as const)
    .map((state) => [own.filter((subject) => subject.state === state).length, state] as const)
    .filter(([count]) => count > 0)
    .map(([count, state]) => `${count} ${state}`);
  return counts.join(", ") || (report.unread.length > 0 ? "not fully checked" : "healthy");
}

/** @param isShort only the conclusion, and what needs the owner */
export const statusScreen = (report: Report, isShort = false): string =>
  [
    `Cluster ${report.cluster}: ${conclusion(report)}`,
    ...(isShort
      ? []
      : [
          "",
          "Nodes",
          table(report.nodes.map(nodeRow)),
          ...serviceTable("Platform", report.platform),
          ...serviceTable("Applications", report.applications),
          ...titledTable("\nModels", report.models?.map(({ name, state }) => [name, state]) ?? []),
          ...diskSection(report),
          ...runningSection(report),
        ]),
    ...problemSection(report, "Problems", true),
    ...problemSection(report, "Waiting", false),
    ...noteSection(
      report.notes.filter(({ kind }) => !isShort || !["backup-test", "bucket"].includes(kind)),
    ),
    ...(report.unread.length > 0 ? ["", "Not checked"] : []),
    ...report.unread.map((line) => `  ${line}`),
  ].join("\n");
