import { snapshotTags } from "../../../platform/backups/components/series";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import type { Backup } from "../data/holder";
import { chooseBackup } from "../data/selection";
import { backupText, shortId } from "../data/text";
import type { LostPart, Offer, Recovery, Waiting } from "../loss/record";
import type { MomentOptions } from "./moments";
import type { Snapshot } from "./repositories";
import { offersText, partTitle } from "./text";

/* The backups that the plan of a restore offers, and the owner's choice between them. */

export const disksOf = ({ tags }: Snapshot): readonly string[] =>
  tags.filter((tag) => tag.startsWith(snapshotTags.disk));

/** The backup of a part until the owner chooses, and the alternatives. @param newest the last one of the series that counts */
export function offersOf(series: readonly Snapshot[], newest: Backup): Omit<LostPart, "kind"> {
  const backups = series.map(({ backup }) => backup);
  const { backup, passedOver, needsDecision } = chooseBackup(backups, newest);
  const position = backups.indexOf(backup);
  const earlier = series
    .slice(0, position)
    .filter((snapshot) => !snapshot.backup.isIncomplete)
    .findLast((snapshot) =>
      disksOf(snapshot).some((disk) => !series[position]?.tags.includes(disk)),
    );
  const offers: Offer[] = [];
  if (passedOver || (earlier && !backup.isIncomplete))
    offers.push({ role: "last complete", backup, isDefault: !!passedOver && !needsDecision });
  if (newest.isIncomplete) offers.push({ role: "newest, incomplete", backup: newest });
  if (earlier) offers.push({ role: "last of an earlier disk", backup: earlier.backup });
  const isUndecided = newest.isIncomplete === true;
  return { time: backup.time, backup, ...(offers.length > 0 && { offers, isUndecided }) };
}

export interface ChoiceOptions extends Pick<MomentOptions, "skipped" | "confirm" | "isContinued"> {
  /** The values of `--backup`. */
  readonly ids?: readonly string[] | undefined;
}

const isNamed = ({ id }: Backup, ids: readonly string[]): boolean =>
  ids.includes(id) || ids.includes(shortId(id));

async function chosenOffer(
  name: string,
  part: LostPart,
  { ids = [], skipped = [], confirm, isContinued }: ChoiceOptions,
): Promise<Offer | undefined> {
  const { offers = [], isUndecided } = part;
  if (skipped.includes(name) || (isContinued && !isUndecided)) return undefined;
  const named = offers.find(({ backup }) => isNamed(backup, ids));
  if (named || !isUndecided)
    return named ?? offers.find(({ backup }) => backup.id === part.backup?.id);
  if (confirm === undefined)
    return offers.find(({ isDefault, claims }) => isDefault && claims?.length !== 0);
  for (const offer of offers) {
    const list = offer === offers[0] ? `${offersText(name, part)}\n` : "";
    if (await confirm(`${list}Restore ${backupText(offer.backup)} (${offer.role})?`)) return offer;
  }
  return undefined;
}

/** Decides each part for which the owner, or the rule of `--yes`, chooses a backup. @throws UsageError */
export async function chooseBackups(
  recovery: Recovery,
  options: ChoiceOptions = {},
): Promise<Recovery> {
  const waiting: Waiting[] = [];
  const withoutBackup = [...recovery.withoutBackup];
  for (const namespace of recovery.waiting) {
    const parts: LostPart[] = [];
    for (const planned of namespace.parts) {
      const [first] = parts;
      const part = planned.variants?.[first?.backup?.id ?? ""] ?? planned;
      const waits = planned.variants && first?.isUndecided;
      const offer = waits ? undefined : await chosenOffer(namespace.name, part, options);
      if (offer === undefined) {
        parts.push(waits ? planned : part);
        continue;
      }
      const { backup, claims } = offer;
      // A part without claims would write all volumes.
      if (claims?.length !== 0)
        parts.push({
          ...part,
          backup,
          time: backup.time,
          isUndecided: false,
          ...(claims && { claims }),
        });
      for (const name of part.claims?.filter((claim) => !claims?.includes(claim)) ?? [])
        withoutBackup.push(
          `${partTitle({ kind: "claim", name })} of ${namespace.name}: is not in the chosen backup`,
        );
    }
    waiting.push({ ...namespace, parts });
  }
  const taken = waiting.flatMap(({ parts }) => parts.flatMap(({ backup }) => backup ?? []));
  const unknown = options.ids?.find((id) => !taken.some((backup) => isNamed(backup, [id])));
  if (unknown === undefined) return { ...recovery, waiting, withoutBackup };
  throw new UsageError(
    `--backup: expected a backup that the plan still offers, got ${formatValue(unknown)}`,
    "omit it, and read the plan. 'hybrid app restore <name> --at <id>' restores any backup",
  );
}
