import { appsIn } from "../../../config/apps/resolved";
import { inheritedBackupsOf, placeOf, sharedDirectoriesOf } from "../../../config/apps/shares";
import type { Settings } from "../../../config/schema";
import type { Backup } from "../data/holder";
import { secondsText } from "../data/text";
import type { BucketContext } from "../loss/loss";
import type { LostPart, LostStore, Recovery, Waiting } from "../loss/record";
import type { Store } from "../loss/store";
import { isWritten } from "./sharedExport";
import { storesOf } from "./stores";

/* The moment to which each database is restored. It follows the files that its application has afterwards. */

export interface MomentOptions {
  /** The stack that gets the data, if it is not that of the backups. */
  readonly target?: Settings;
  readonly skipped?: readonly string[];
  /** Absent with `--yes` and without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

/** The backup from which each writable share of an application is restored. One that has survived has none. */
function sharesOf(name: string, recovery: Recovery, target: Settings) {
  const app = appsIn(target).find((one) => one.name === name);
  if (app === undefined) return [];
  const written = (recovery.savedExports ?? []).filter((one) => isWritten(recovery, one));
  return sharedDirectoriesOf(app, target).flatMap(({ mountPath, storage }) => {
    if (!storage || storage.readOnly === true) return [];
    const own = inheritedBackupsOf(app, target).find((one) => one.mountPath === mountPath);
    return [written.find(({ part }) => part.place === placeOf(own ?? storage))?.part];
  });
}

interface Match {
  /** An instance of its own is recovered directly to the time of the files. */
  readonly store?: LostStore;
  /** Any other database is copied from a temporary instance. */
  readonly part?: LostPart;
  readonly note?: string;
}

async function match(
  context: BucketContext,
  recovery: Recovery,
  { name, parts, stores }: Waiting,
  store: Store,
  { target = context.settings, confirm }: MomentOptions,
): Promise<Match> {
  const lost = recovery.stores.find((one) => one.name === store.name);
  const shares = sharesOf(name, recovery, target);
  // With the earliest, the database lists no file that is missing.
  const [files] = [...parts.filter(({ isShared }) => !isShared), ...shares]
    .flatMap((part) => part?.time ?? [])
    .toSorted();
  const until = files ?? (lost && recovery.at);
  // An earlier plan has recovered it, or it starts empty.
  const isSettled = lost
    ? !lost.backup
    : stores.length > 0 || recovery.withoutBackup.includes(store.title);
  if (until === undefined || isSettled) return {};
  const differs = (time: string | undefined, reason: string): Match =>
    files === undefined
      ? {}
      : {
          note: `${name}: its restored files are of ${secondsText(files)}, and its database is of ${time ? secondsText(time) : "now"}. ${reason}`,
        };
  const command = (time: string): string => `hybrid postgres restore ${time} ${name}`;
  const end = lost?.end ?? lost?.backup;
  if (shares.includes(undefined) || recovery.withSurvivors?.includes(name))
    return differs(end?.time, "Its other files have survived, so the database does not go back");
  const [backup] = await store.list(context, { until });
  const isLater = backup !== undefined && Date.parse(backup.time) > Date.parse(until);
  if (lost === undefined || end === undefined) {
    if (backup === undefined || isLater || backup.gap)
      return differs(undefined, "The archive does not have the time of the files");
    const question = `The database of ${name} has survived. Restore it to ${secondsText(until)}, the time of its files? Its present data is saved.`;
    const part = { kind: "database", time: until, survives: true } as const;
    if (await confirm?.(question)) return { part: { ...part, backup: { id: until, time: until } } };
    return differs(undefined, `To restore it to the time of the files: ${command(until)}`);
  }
  if (backup === undefined)
    throw new Error(
      `${store.name}: its archive is gone. Fix: check the bucket, and repeat the command`,
    );
  const reason = `The archive has no ${isLater ? "earlier base backup" : "later commit"}`;
  const { note } =
    Date.parse(backup.time) === Date.parse(until) ? {} : differs(backup.time, backup.gap ?? reason);
  if (backup.id === end.id) return note ? { note } : {};
  if (!store.isDedicated)
    return { part: { kind: "database", time: backup.time, backup }, ...(note && { note }) };
  const later = `${name}: its database has later rows, until ${secondsText(end.time)}. To restore them: ${command(end.time)}`;
  return { store: { ...lost, backup, until, end }, note: [note ?? [], later].flat().join("\n") };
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
  for (const one of recovery.waiting) {
    const store = archives.find(({ users }) => users.includes(one.name));
    const isOpen =
      !skipped.includes(one.name) && one.parts.every(({ kind }) => kind !== "database");
    const found = store && isOpen ? await match(context, recovery, one, store, options) : {};
    matches.push(found);
    waiting.push(found.part ? { ...one, parts: [...one.parts, found.part] } : one);
  }
  const notes = matches.flatMap(({ note }) => note?.split("\n") ?? []);
  return {
    ...recovery,
    waiting,
    stores: recovery.stores.map(
      (lost) => matches.find(({ store }) => store?.name === lost.name)?.store ?? lost,
    ),
    databaseNotes: [...new Set([...(recovery.databaseNotes ?? []), ...notes])],
  };
}

/** @throws Error unless the owner accepts that a recovery ends early. `--yes` does not */
export async function acceptEarlyEnd(
  title: string,
  { time, gap = "its archive ends earlier than in the plan" }: Backup,
  confirm: MomentOptions["confirm"],
): Promise<void> {
  const cause = `${title}: can be restored only up to ${secondsText(time)}, because ${gap}.`;
  if (await confirm?.(`${cause} Restore it without its later rows?`)) return;
  throw new Error(
    `${cause} Fix: put the missing files back into the bucket, or accept that time in a terminal, without --yes`,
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
