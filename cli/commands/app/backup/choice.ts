import { FixableError } from "../../../../base/fixableError";
import { shellWord } from "../../../../base/shell";
import type { Backup, Holder, Log } from "../../../backups/data/holder";
import {
  type BackupChoice,
  chooseBackup,
  momentOf,
  nearestBackup,
  selectBackup,
} from "../../../backups/data/selection";
import {
  backupTable,
  backupText,
  partOf,
  shortId,
  timeText,
  titleOf,
} from "../../../backups/data/text";
import { UsageError } from "../../../base/command/exitCodes";

/* Which parts of an application a restore takes, and from which backups. */

export interface Wish {
  /** `latest`, a day, a time, or the start of an id. */
  readonly at: string;
  readonly all: boolean;
  /** Kinds and names. */
  readonly only: readonly string[];
  readonly volume?: string | undefined;
}

interface Part {
  readonly holder: Holder;
  readonly backup: Backup;
}

export interface RestoreChoice {
  /** The backup of the first one gives the time of the others. */
  readonly parts: readonly Part[];
  /** The options that select the same parts again. */
  readonly flags: string;
  /** The values of `--only` that do so. */
  readonly only: readonly string[];
  /** What a script has not asked for. */
  readonly omitted: readonly Holder[];
  /** The shares that stay as they are. */
  readonly shares: readonly Holder[];
}

export interface Chooser {
  readonly log: Log;
  /** Absent without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

const order: readonly Holder["kind"][] = ["volumes", "bucket", "database"];

const wordOf = ({ kind, name }: Holder): string => name ?? kind;

/** The values of `--only` that select a holder. The last one selects no other. */
const wordsOf = ({ kind, name }: Holder): readonly string[] =>
  name === undefined ? [kind] : [kind, name, `${kind}/${name}`];

/** A claim and a database can have the same name. */
function exactWord(holder: Holder, all: readonly Holder[]): string {
  const word = wordOf(holder);
  const isShared = all.some(
    (candidate) => candidate !== holder && wordsOf(candidate).includes(word),
  );
  return isShared ? (wordsOf(holder).at(-1) ?? word) : word;
}

function named(holders: readonly Holder[], { only, volume }: Wish): readonly Holder[] | undefined {
  if (volume !== undefined) {
    const all = holders.filter(({ kind }) => kind === "volumes");
    const found =
      all.find(({ name }) => name === volume) ?? all.find(({ name }) => name === undefined);
    if (found !== undefined) return [found];
    const fix = all.length > 0 ? `choose from ${all.map(wordOf).join(", ")}` : "omit it";
    throw new UsageError(`--volume: expected a volume with a backup, got '${volume}'`, fix);
  }
  const words = [
    ...new Set(holders.flatMap((holder) => [holder.kind, exactWord(holder, holders)])),
  ];
  const unknownWord = only.find((word) => !holders.flatMap(wordsOf).includes(word));
  if (unknownWord !== undefined) {
    throw new UsageError(
      `--only: expected a part with a backup, got '${unknownWord}'`,
      `choose from ${words.join(", ")}`,
    );
  }
  if (only.length === 0) return undefined;
  return holders.filter((holder) => wordsOf(holder).some((word) => only.includes(word)));
}

const atMoment = (time: string): Backup => ({ id: time, time });

/** Asks if the choice passes over an incomplete backup. @param flags select the holder alone @throws Error if undecided */
async function decide(
  holder: Holder,
  { backup, passedOver, needsDecision }: BackupChoice,
  { log, confirm }: Chooser,
  flags = "",
): Promise<Backup> {
  const lack = (incomplete: Backup): string =>
    `${titleOf(holder)}: the backup ${backupText(incomplete)}, lacks files, or the copy of a database`;
  if (passedOver === undefined) {
    if (backup.isIncomplete) log(`warning: ${lack(backup)}`);
    return backup;
  }
  const optionOf = ({ id }: Backup): string => `${flags}--at ${shortId(id)}`;
  if (confirm !== undefined) {
    log(lack(passedOver));
    if (await confirm(`Restore ${backupText(backup)} (last complete)?`)) return backup;
    if (await confirm(`Restore ${backupText(passedOver)} (incomplete)?`)) return passedOver;
    throw new Error("cancelled; nothing was changed");
  }
  if (needsDecision) {
    throw new FixableError(
      `${lack(passedOver)}, and so does the one before it`,
      `add ${optionOf(passedOver)} for it, or ${optionOf(backup)} for the last complete one (${backupText(backup)})`,
    );
  }
  log(
    `${lack(passedOver)}. This takes the one before it. For the incomplete one, add ${optionOf(passedOver)}`,
  );
  return backup;
}

/** Chooses the backup of `--at`, and prints it. */
export async function shownBackup(holder: Holder, at: string, chooser: Chooser): Promise<Backup> {
  const backups = await holder.list(chooser.log);
  if (backups.length === 0) {
    throw new FixableError(
      `${titleOf(holder)}: has no backup yet`,
      `hybrid backup ${holder.owner}`,
    );
  }
  const backup = await decide(holder, selectBackup(backups, at), chooser);
  chooser.log(backupTable([backup]));
  return backup;
}

async function firstBackup(holder: Holder, at: string, chooser: Chooser): Promise<Backup> {
  const moment = momentOf(at);
  if (holder.isContinuous && moment !== undefined) {
    if (moment.getTime() <= Date.now()) return atMoment(moment.toISOString());
    throw new UsageError(`--at: expected a time in the past, got '${at}'`, "check the zone");
  }
  const backup = await shownBackup(holder, at, chooser);
  return holder.isContinuous ? atMoment(backup.time) : backup;
}

function offerOf({ holder, backup }: Part, anchor: Backup): string {
  const minutes = Math.round((Date.parse(backup.time) - Date.parse(anchor.time)) / 60_000);
  const gap =
    minutes === 0 ? "" : `, ${Math.abs(minutes)} min ${minutes < 0 ? "earlier" : "later"}`;
  const source = holder.isContinuous ? "" : `its backup ${shortId(backup.id)} of `;
  return `the ${partOf(holder)} to ${source}${timeText(backup.time)}${gap}`;
}

function flagsOf(all: readonly Holder[], parts: readonly Part[], { volume }: Wish): string {
  if (volume !== undefined) return ` --volume ${shellWord(volume)}`;
  if (parts.length < all.length)
    return parts.map(({ holder }) => ` --only ${shellWord(exactWord(holder, all))}`).join("");
  return all.every(({ kind }) => kind === "volumes") ? "" : " --all";
}

/**
 * Without `--all` or `--only`, it takes the volumes, and offers the other parts.
 *
 * @param holders of one owner, at least one
 * @throws Error if nothing is chosen
 */
export async function choose(
  holders: readonly Holder[],
  wish: Wish,
  chooser: Chooser,
): Promise<RestoreChoice> {
  const { log, confirm } = chooser;
  const isLeft = ({ isExport, name = "" }: Holder): boolean =>
    isExport === true &&
    ![wish.volume, ...wish.only].some((word) => word?.replace("volumes/", "") === name);
  const [single] = holders;
  if (single && holders.every(isLeft)) {
    throw new FixableError(
      `${single.owner}: has only the shared directories, which other applications can use too`,
      `to restore the whole share, give --volume ${shellWord(single.name ?? "")}`,
    );
  }
  const shares = holders.filter(isLeft);
  if (shares.length > 0) log("The shared directories stay as they are.");
  const all = holders
    .filter((holder) => !isLeft(holder))
    .toSorted((left, right) => order.indexOf(left.kind) - order.indexOf(right.kind));
  const wanted = named(all, wish) ?? (wish.all ? all : undefined);
  const isOptional = ({ kind }: Holder): boolean => wanted === undefined && kind !== "volumes";
  const omitted = confirm === undefined ? all.filter(isOptional) : [];
  const candidates = (wanted ?? all).filter((holder) => !omitted.includes(holder));
  const [first] = candidates;
  if (first === undefined) {
    const owner = all[0]?.owner ?? "";
    throw new FixableError(
      `${owner}: has no volume backup`,
      `for its ${all.map(partOf).join(" and ")}, run: hybrid app restore ${owner} --all`,
    );
  }
  const anchor = await firstBackup(first, wish.at, chooser);
  const backupOf = async (holder: Holder): Promise<Backup | undefined> => {
    if (holder === first) return anchor;
    if (holder.isContinuous) return atMoment(anchor.time);
    const backups = await holder.list(log);
    const nearest = nearestBackup(backups, anchor);
    const flags = `--only ${exactWord(holder, all)} `;
    return nearest && decide(holder, chooseBackup(backups, nearest), chooser, flags);
  };
  const parts: Part[] = [];
  for (const holder of candidates) {
    const backup = await backupOf(holder);
    if (backup === undefined) {
      const lack = `${titleOf(holder)}: has no backup yet`;
      if (wanted) throw new FixableError(lack, "name the other parts with --only");
      log(`${lack}, and stays as it is`);
      continue;
    }
    const offer = offerOf({ holder, backup }, anchor);
    if (!isOptional(holder)) {
      if (holder !== first || holder.isContinuous) log(`This restores ${offer}.`);
    } else if (!(await confirm?.(`${parts.length > 0 ? "Also restore" : "Restore"} ${offer}?`)))
      continue;
    parts.push({ holder, backup });
  }
  if (parts.length === 0) throw new Error("cancelled; nothing was changed");
  const only = parts.map(({ holder }) => exactWord(holder, all));
  return { parts, flags: flagsOf(all, parts, wish), only, omitted, shares };
}
