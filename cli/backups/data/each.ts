import { messageOf } from "../../../base/messageOf";
import type { Progress } from "../../base/terminal/progress";
import { inParallel } from "../../../base/inParallel";
import type { Holder, Log } from "./holder";
import { titleOf } from "./text";

export type HolderOutcome<Result> = { readonly holder: Holder } & (
  | { readonly result: Result; readonly error?: undefined }
  | { readonly result?: undefined; readonly error: string }
);

export interface Task<Result> {
  /** Such as `backing up`. */
  readonly title: string;
  readonly work: (holder: Holder, log: Log) => Promise<Result>;
  /** The number of holders at a time. Each can start a pod. */
  readonly width: number;
  /** The task takes backups. One run can save several names, each in a series of its own. */
  readonly isBackup?: true;
  /** The line that is printed when a holder is done. */
  readonly done?: (titles: string, result: Result) => string;
}

const quotedLines = 15;

type Group = readonly [Holder, ...Holder[]];

/** The holders that share their backups are one group. */
function groupsOf(holders: readonly Holder[], isBackup: boolean): readonly Group[] {
  const keyOf = (holder: Holder): Holder | string =>
    isBackup || holder.name === undefined ? (holder.sharedAs ?? holder) : holder;
  return [...Map.groupBy(holders, keyOf).values()] as [Holder, ...Holder[]][];
}

const titlesOf = ([first, ...others]: Group): string =>
  [
    titleOf(first),
    ...others.map((holder) => (holder.name === undefined ? holder.owner : titleOf(holder))),
  ].join(", ");

/** Runs a task for each holder. A failure is printed with the end of its log, and does not stop the others. */
export async function forEachHolder<Result>(
  holders: readonly Holder[],
  { title, work, width, done, isBackup }: Task<Result>,
  progress: Progress,
  interruption: AbortSignal,
): Promise<readonly HolderOutcome<Result>[]> {
  const groups = groupsOf(holders, isBackup === true);
  let ended = 0;
  const outcomes: HolderOutcome<Result>[] = [];
  /** The last line of each that runs. */
  const running = new Map<string, string>();
  const show = (): void => {
    const details = [...running].map(([name, line]) => (line ? `${name} (${line})` : name));
    progress.status(`${ended} of ${groups.length} done; ${details.join(", ")}`);
  };
  const runGroup = async (group: Group): Promise<void> => {
    const titles = titlesOf(group);
    const lines: string[] = [];
    const log: Log = (line) => {
      lines.push(line.trim());
      running.set(titles, line.trim());
      progress.log(`${titles}: ${line.trim()}\n`);
      show();
    };
    running.set(titles, "");
    show();
    try {
      const result = await work(group[0], log);
      outcomes.push(...group.map((holder) => ({ holder, result })));
      if (done) progress.say(`  ${done(titles, result)}`);
    } catch (cause) {
      if (interruption.aborted && (cause as Partial<Error>).name === "AbortError") return;
      const error = messageOf(cause);
      outcomes.push(...group.map((holder) => ({ holder, error })));
      const quoted = progress.isVerbose ? [] : lines.slice(-quotedLines).map((line) => `| ${line}`);
      progress.say([`  ${titles}: FAILED`, ...quoted, ...error.split("\n")].join("\n    "));
    } finally {
      running.delete(titles);
      ended += 1;
    }
  };
  const start = async (group: Group) => interruption.aborted || runGroup(group);
  if (groups.length > 0) await progress.phase(title, () => inParallel(groups, width, start));
  interruption.throwIfAborted();
  return holders.flatMap((holder) => outcomes.filter((outcome) => outcome.holder === holder));
}

export const failedOf = (outcomes: readonly HolderOutcome<unknown>[]): readonly Holder[] =>
  outcomes.filter(({ error }) => error !== undefined).map(({ holder }) => holder);

export const ownersOf = (holders: readonly Holder[]): readonly string[] => [
  ...new Set(holders.map(({ owner }) => owner)),
];
