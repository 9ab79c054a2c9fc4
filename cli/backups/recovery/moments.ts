import { appsIn } from "../../../platform/apps/model/resolved";
import { directoryIn, placeOf } from "../../../config/model/storage/shares";
import { sharedDirectoriesOf } from "../../../platform/apps/model/sharedDirectories";
import { messageOf } from "../../../base/messageOf";
import { FixableError } from "../../../base/fixableError";
import type { Settings } from "../../../config/sections/settings";
import type { Backup } from "../data/holder";
import { secondsText } from "../data/text";
import type { BucketContext } from "../loss/loss";
import type { LostPart, LostStore, Recovery, Waiting } from "../loss/record";
import type { Store } from "../loss/store";
import { isInBackup } from "./sharedExport";
import { storesOf } from "./stores";

/* The moment to which each database is restored. It follows the files that its application has afterwards. */

export interface MomentOptions {
  /** The stack that gets the data, if it is not that of the backups. */
  readonly target?: Settings;
  readonly skipped?: readonly string[];
  /** The instances may be recovered already, so only the databases of `undecided` change, each by a copy. */
  readonly isContinued?: boolean;
  /** The result of `undecidedApps` before the choices of this command. */
  readonly undecided?: readonly string[];
  /** Absent with `--yes` and without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

/** The backup from which each writable share of an application is restored. One that has survived has none. */
function sharesOf(name: string, recovery: Recovery, target: Settings) {
  const app = appsIn(target).find((candidate) => candidate.name === name);
  if (app === undefined) return [];
  const written = recovery.waiting.flatMap(({ parts }) => parts);
  return sharedDirectoriesOf(app, target).flatMap<LostPart | undefined>(
    ({ storage, directory }) => {
      if (!storage || storage.readOnly === true) return [];
      const own = placeOf(directoryIn(storage, directory));
      const parts = written.filter(
        (part) =>
          part.place &&
          isInBackup({ part, place: part.place, below: part.moved?.below ?? "." }, own),
      );
      return parts.length > 0 ? parts : [undefined];
    },
  );
}

/** The applications whose files wait for the choice of a backup. */
export const undecidedApps = (recovery: Recovery, target: Settings): readonly string[] =>
  recovery.waiting
    .filter(({ name, parts }) =>
      [...parts, ...sharesOf(name, recovery, target)].some((part) => part?.isUndecided),
    )
    .map(({ name }) => name);

interface Match {
  /** An instance of its own is recovered directly to the time of the files. */
  readonly store?: LostStore;
  /** Any other database is copied from a temporary instance. */
  readonly part?: LostPart;
  readonly notes?: readonly string[];
}

async function match(
  context: BucketContext,
  recovery: Recovery,
  { name, parts, stores }: Waiting,
  store: Store,
  { target = context.settings, confirm, isContinued, undecided = [] }: MomentOptions,
): Promise<Match> {
  const isLate = undecided.includes(name);
  if (isContinued && !isLate) return {};
  const lost = recovery.stores.find((candidate) => candidate.name === store.name);
  const shares = sharesOf(name, recovery, target);
  if ([...parts, ...shares].some((part) => part?.isUndecided)) return {};
  // With the earliest, the database lists no file that is missing.
  const [files] = [...parts.filter(({ isShared }) => !isShared), ...shares]
    .flatMap((part) => part?.time ?? [])
    .toSorted();
  const until = files ?? (lost && recovery.at);
  // An earlier plan has recovered it to that time, or it starts empty.
  const isSettled = lost
    ? !lost.backup
    : (stores.length > 0 && !isLate) || recovery.withoutBackup.includes(store.title);
  if (until === undefined || isSettled) return {};
  const wanted = `${files ? "its restored files are of" : "--at names"} ${secondsText(until)}`;
  const differs = (time: string | undefined, reason: string): readonly string[] => [
    `${name}: ${wanted}, and its database is of ${time ? secondsText(time) : "now"}. ${reason}`,
  ];
  const command = (time: string): string => `hybrid postgres restore ${time} ${name}`;
  const offer = `To restore the database to the first time: ${command(until)}`;
  const end = lost?.end ?? lost?.backup;
  if (shares.includes(undefined) || recovery.withSurvivors.includes(name))
    return { notes: differs(end?.time, `It has files that stay as they are. ${offer}`) };
  const offset = ({ time }: Backup): number => Date.parse(time) - Date.parse(until);
  const listed = store.list(context, { until });
  if (lost === undefined || end === undefined) {
    const obstacle = await listed.then(
      ([closest]) =>
        closest && offset(closest) <= 0 ? closest.gap : "The archive has no earlier base backup",
      messageOf,
    );
    context.interruption.throwIfAborted();
    const question = `The database of ${name} has survived. Restore it to ${secondsText(until)}, the time of its files? Its present data is saved.`;
    if (obstacle !== undefined || !(await confirm?.(question)))
      return { notes: differs(undefined, obstacle ?? offer) };
    const backup = { id: until, time: until };
    return { part: { kind: "database", time: until, backup, survives: true } };
  }
  const [backup = end] = await listed;
  const reason = `The archive has no ${offset(backup) > 0 ? "earlier base backup" : "later commit"}`;
  const notes = offset(backup) === 0 ? [] : differs(backup.time, backup.gap ?? reason);
  // From an earlier timeline, one failed download would let PostgreSQL reuse the number of a later one, and overwrite it.
  const isNewest = backup.target?.["targetTLI"] === end.target?.["targetTLI"];
  const isEnd = isNewest && backup.id === end.id;
  if (!store.isDedicated || !isNewest || isContinued)
    return { notes, ...(!isEnd && { part: { kind: "database", time: backup.time, backup } }) };
  const later = `${name}: its archive has later rows, until ${secondsText(end.time)}. To restore them before they expire: ${command(end.time)}`;
  return { store: { ...lost, backup, until, end }, notes: isEnd ? notes : [...notes, later] };
}

/** Completes a plan whose files are decided. It only reads the bucket. */
export async function matchDatabases(
  context: BucketContext,
  recovery: Recovery,
  options: MomentOptions = {},
): Promise<Recovery> {
  const { skipped = [] } = options;
  const archives = storesOf(context.settings).filter(
    ({ name, isContinuous }) => isContinuous && !skipped.includes(name),
  );
  const matches: Match[] = [];
  const waiting: Waiting[] = [];
  for (const namespace of recovery.waiting) {
    const store = archives.find(({ users }) => users.includes(namespace.name));
    const isOpen =
      !skipped.includes(namespace.name) && namespace.parts.every(({ kind }) => kind !== "database");
    const found = store && isOpen ? await match(context, recovery, namespace, store, options) : {};
    matches.push(found);
    waiting.push(
      found.part ? { ...namespace, parts: [...namespace.parts, found.part] } : namespace,
    );
  }
  const notes = matches.flatMap((found) => found.notes ?? []);
  return {
    ...recovery,
    waiting,
    stores: recovery.stores.map(
      (lost) => matches.find(({ store }) => store?.name === lost.name)?.store ?? lost,
    ),
    databaseNotes: [...new Set([...(recovery.databaseNotes ?? []), ...notes])],
  };
}

/** @throws Error unless the owner accepts that a recovery ends at another time. `--yes` does not */
export async function acceptEarlyEnd(
  title: string,
  { time, gap }: Backup,
  confirm: MomentOptions["confirm"],
): Promise<void> {
  const cause = `${title}: can be restored only up to ${secondsText(time)}, because ${gap ?? "its archive has lost files since the plan"}`;
  if (await confirm?.(`${cause}. Restore it to that time?`)) return;
  throw new FixableError(
    cause,
    "put the missing files back into the bucket, or accept that time in a terminal, without --yes",
  );
}

export async function acceptGaps(
  { stores, waiting }: Recovery,
  { skipped = [], confirm }: MomentOptions,
): Promise<void> {
  const parts = waiting.flatMap(({ name, parts: own }) =>
    own.map(({ backup }) => ({ name, title: `database of ${name}`, backup })),
  );
  for (const { name, title, backup } of [...stores, ...parts])
    if (backup?.gap && !skipped.includes(name)) await acceptEarlyEnd(title, backup, confirm);
}
