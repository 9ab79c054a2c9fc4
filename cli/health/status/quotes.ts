import { setTimeout as sleep } from "node:timers/promises";
import { printable } from "../../base/terminal/printable";
import { namespaceOf } from "../../stack/cluster/objects";
import { type ClusterReader, lastLines, listSecrets, secretsIn } from "../pods/podReport";
import { safeLogLine, safeMessage, secretForms } from "../pods/podText";
import {
  isOfOwner,
  outcomeOf,
  type Problem,
  type Report,
  type Subject,
  subjectsOf,
} from "./report";

/** Of logs. Each takes up to two requests: the Secrets of its namespace, and the log. */
export const maximumQuotes = 10;
const quotedLines = 5;
/** A log comes from the node, which may just have failed. */
const logMilliseconds = 5_000;

const isQuoting = ({ namespace, detail, log }: Problem): boolean =>
  namespace !== undefined && (Boolean(detail) || log !== undefined);

/** The problems that have something to quote: failures before the others. */
function quotingProblems(report: Report): readonly Problem[] {
  const all = subjectsOf(report)
    .filter(isOfOwner)
    .flatMap(({ problems }) => problems)
    .filter(isQuoting);
  const rank = ({ state }: Problem): number => Number(outcomeOf(state) !== "failure");
  return all.toSorted((a, b) => rank(a) - rank(b));
}

type Quote = Pick<Problem, "detail" | "lastLines">;

async function quoteOf(
  api: ClusterReader,
  { kind, namespace = "", detail = "", log }: Problem,
  secrets: readonly string[] | undefined,
  readsLog: boolean,
): Promise<Quote> {
  // The output of a CI job is kept and shared, so it gets neither a log nor the output of a probe.
  const mayQuote = secrets !== undefined && !process.env["CI"];
  const isOutput = log !== undefined || kind === "starting";
  const safe = isOutput ? safeLogLine : safeMessage;
  const quote = { detail: isOutput && !mayQuote ? "" : safe(detail, secrets ?? []) };
  if (log === undefined || !mayQuote || !readsLog) return quote;
  const pod = { metadata: { name: log.pod, namespace } };
  const query = { container: log.container, previous: String(log.previous) };
  const lines = await Promise.race([
    lastLines(api, { pod, log: query }, quotedLines),
    sleep(logMilliseconds, [], { ref: false }),
  ]);
  return { ...quote, lastLines: lines.map((line) => safeLogLine(line, secrets)) };
}

/** Words of a log, with the keys of an entry that may mend it. */
const hints: readonly (readonly [RegExp, string])[] = [
  // Linux reports this limit as ENOSPC too.
  [
    /number of file watchers|inotify.*(watch limit|no space left|ENOSPC)|ENOSPC.*, watch |watch \S+ ENOSPC/i,
    "the node has too few file watches: raise the sysctl fs.inotify.max_user_watches in hybrid:talosPatches, or watch fewer files in",
  ],
  // The kubelet measures no volume of a pod whose containers have all ended.
  [
    /no space left|ENOSPC|disk is full/i,
    "a volume is full: free space if it is a share, or else raise the size in 'volumes' of",
  ],
  [/read-only file system|EROFS/i, "add that directory to 'scratch' or 'volumes' of"],
  [/exec format error/, "name an image for linux/amd64 in"],
  [/to create extension/, "add that extension to 'database.extensions' of"],
  [
    /(set(groups|gid|uid)|chown|failed switching to).*operation not permitted/i,
    "it must start as root: set 'podSecurity: baseline' and 'user: 0' in",
  ],
  [
    /EACCES|\/.*permission denied|permission denied.*\//i,
    "add that directory to 'scratch' or 'volumes', or set 'user' to the image's id, in",
  ],
  [
    /\b[A-Z]+(_[A-Z]+)+\b.*\b(not (set|defined)|must be set|required|missing)|([Mm]issing|[Rr]equired).*\b[A-Z]+(_[A-Z]+)+\b/,
    "add that variable to 'env' or 'secrets' of",
  ],
];

function guessOf({ kind, entry }: Problem, lines: readonly string[]): string | undefined {
  const [, hint] = hints.find(([pattern]) => lines.some((line) => pattern.test(line))) ?? [];
  return kind === "crash" && entry && hint ? `${hint} ${entry}` : undefined;
}

/** Adds the last lines of logs. Afterwards no text of the report has a known secret, or can control a terminal. */
export async function withQuotes(api: ClusterReader, report: Report): Promise<Report> {
  const all = quotingProblems(report);
  const logged = all.filter(({ log }) => log).slice(0, maximumQuotes);
  const chosen = all.filter((problem) => Boolean(problem.detail) || logged.includes(problem));
  const namespaces = [...new Set(chosen.map(({ namespace = "" }) => namespace))];
  // One request for many namespaces, unless the role may read only some of them.
  const ofCluster = namespaces.length > maximumQuotes ? await listSecrets(api) : undefined;
  const formsIn = async (name: string) =>
    ofCluster
      ? secretForms(ofCluster.filter((secret) => namespaceOf(secret) === name))
      : secretsIn(api, name);
  const secrets = new Map(namespaces.map((name) => [name, formsIn(name)]));
  const quoted = chosen.map(async (problem) => {
    const forms = await secrets.get(problem.namespace ?? "");
    return [problem, await quoteOf(api, problem, forms, logged.includes(problem))] as const;
  });
  const quotes = new Map(await Promise.all(quoted));
  const safeProblem = (problem: Problem): Problem => {
    const unquoted: Quote = {
      detail: isQuoting(problem) ? "" : safeMessage(problem.detail ?? "", []),
    };
    const { detail, lastLines: lines = [] } = quotes.get(problem) ?? unquoted;
    const { kind, state, cause, impact, next, logCommand, isOverdue } = problem;
    const guess = guessOf(problem, lines);
    return {
      kind,
      state,
      cause,
      ...(impact && { impact }),
      ...(detail && { detail }),
      ...(lines.length > 0 && { lastLines: lines }),
      ...(guess && { guess }),
      ...(logCommand && { logCommand }),
      ...(isOverdue && { isOverdue }),
      next,
    };
  };
  const safe = <Own extends Subject>(subjects: readonly Own[]): readonly Own[] =>
    subjects.map((subject) => ({ ...subject, problems: subject.problems.map(safeProblem) }));
  const masked: Report = {
    ...report,
    nodes: safe(report.nodes),
    platform: safe(report.platform),
    applications: safe(report.applications),
    flux: safe(report.flux),
    objects: safe(report.objects),
  };
  // Names, images and versions come from the cluster too.
  return JSON.parse(JSON.stringify(masked), (_key, value: unknown) =>
    typeof value === "string" ? printable(value) : value,
  ) as Report;
}
