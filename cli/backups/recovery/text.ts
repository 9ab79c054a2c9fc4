import { posix } from "node:path";
import type { Backup } from "../data/holder";
import { ageOf, backupText, shortId, timeText } from "../data/text";
import { claimOfVolume } from "../loss/loss";
import type { LostPart, Recovery } from "../loss/record";
import { sizeText } from "../../base/terminal/amounts";
import { titledTable } from "../../base/terminal/table";
import { diskTitle } from "./offeredDisks";
import { isWritten } from "./sharedExport";

const nouns: Readonly<Record<LostPart["kind"], string>> = {
  objects: "Kubernetes objects",
  volumes: "volumes",
  claim: "volume",
  dump: "database",
  bucket: "bucket",
  database: "database",
};

export const partTitle = ({
  kind,
  name,
  isShared,
  place,
}: Pick<LostPart, "kind" | "name" | "isShared" | "place">): string =>
  (isShared ? ["shared directories", place] : [nouns[kind], name]).filter(Boolean).join(" ");

/** The rate of the estimate. */
const megabitsPerSecond = 100;

/** Only the id of a snapshot of restic says more than its time. */
const cellsOf = (time: string, backup?: Backup): readonly string[] => [
  timeText(time),
  ageOf({ id: "", time }),
  backup && shortId(backup.id) !== backup.id ? shortId(backup.id) : "",
  sizeText(backup?.sizeBytes),
  backup?.isIncomplete ? "incomplete" : "",
];

const rowOf = (name: string, part: LostPart): readonly string[] => [
  name,
  partTitle(part),
  ...cellsOf(part.time, part.backup),
];

function durationText({ stores, waiting }: Recovery): string {
  const sizes = [...stores, ...waiting.flatMap(({ parts }) => parts)].map(
    ({ backup }) => backup?.sizeBytes ?? 0,
  );
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  const minutes = Math.ceil(bytes / (megabitsPerSecond * 125_000) / 60);
  const time = minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
  const rest = sizes.includes(0) ? ", besides the data without a size" : "";
  return bytes === 0
    ? ""
    : `${sizeText(bytes)} take about ${time} at ${megabitsPerSecond} Mbit/s${rest}.`;
}

/** The backups between which the owner can choose. */
export function offersText(name: string, part: LostPart): string {
  const { offers = [], backup: taken, isUndecided } = part;
  const cause = offers.some(({ backup }) => backup.isIncomplete)
    ? "its newest backup is incomplete, after a failed run or a repair"
    : "an earlier disk has a backup too";
  return titledTable(
    `${partTitle(part)} of ${name}: ${cause}`,
    offers.map(({ role, backup }) => [
      role,
      backupText(backup),
      !isUndecided && backup.id === taken?.id ? "chosen" : "",
    ]),
  ).join("");
}

const choicesText = ({ waiting }: Recovery): readonly string[] =>
  waiting.flatMap(({ name, parts }) =>
    parts
      .filter(({ offers }) => offers)
      .map(
        (part) =>
          `${offersText(name, part)}\n  ${part.isUndecided ? "What needs this data stays stopped. To choose" : "To choose another before the restore begins"}, add --backup <id>`,
      ),
  );

function needOf({ missingDisk, isOnMachine }: LostPart): string {
  if (missingDisk) return "needs a new disk, which you add when the node runs. It then ";
  return isOnMachine ? "" : "must exist. It ";
}

/** The directory that was backed up. */
export const formerPlace = ({ moved, place = "" }: LostPart): string =>
  moved ? posix.join(moved.from, moved.below) : place;

const exportsText = (recovery: Recovery, areWritten: boolean): string =>
  (recovery.savedExports ?? [])
    .filter((saved) => isWritten(recovery, saved) === areWritten)
    .flatMap(({ namespace, part, users }) =>
      areWritten
        ? `${part.place ?? ""} ${needOf(part)}gets the files that it lacks${formerPlace(part) === part.place ? "" : ` from the backup of ${formerPlace(part)}`}; none is replaced or deleted. Waiting for it: ${users.join(", ")}`
        : [
            ...titledTable("Has a backup, and its share is left as it is", [
              rowOf(namespace, part),
            ]),
            ...(part.offers ? [offersText(namespace, part)] : []),
            part.moved
              ? `  The backup is of ${formerPlace(part)}. Only a new plan restores it there: if it is lost, add --lost-export`
              : `  If it is lost, add --lost-export. Later: hybrid app restore ${namespace} --volume ${part.name ?? ""} --at ${shortId(part.backup?.id ?? "")}`,
          ],
    )
    .join("\n");

const listed = (title: string, lines: readonly string[] = []): string =>
  titledTable(
    title,
    lines.map((line) => [line]),
  ).join("");

/** For the plan and for the result. Empty if everything returns. */
export const notRestoredText = (recovery: Recovery): string =>
  [
    listed("Databases and their files", recovery.databaseNotes),
    exportsText(recovery, false),
    listed("Has a backup, and is not restored", recovery.leftOut),
    listed("Lost, and without a backup", recovery.withoutBackup),
  ]
    .filter(Boolean)
    .join("\n\n");

/** What returns, from which backup. */
export function recoveryText(recovery: Recovery): string {
  const { stores, waiting, volumes } = recovery;
  const rows = (hasSurvived: boolean, isUndeclared?: true): readonly (readonly string[])[] =>
    waiting.flatMap(({ name, parts }) =>
      parts
        .filter(({ survives = false }) => survives === hasSurvived)
        .filter((part) => part.isUndeclared === isUndeclared && !part.isUndecided)
        .map((part) => rowOf(name, part)),
    );
  const ofStores = stores.flatMap(({ name, title, backup }) =>
    backup ? [[name, title, ...cellsOf(backup.time, backup)]] : [],
  );
  return [
    ...titledTable("Restored from its backup", [...ofStores, ...rows(false)]),
    ...titledTable(
      "Is not in the stack file, and is restored only if custom/ declares it",
      rows(false, true),
    ),
    ...titledTable(
      "Has survived, and is restored to match its application; its present data is saved",
      rows(true),
    ),
    durationText(recovery),
    ...choicesText(recovery),
    ...titledTable(
      "Has survived, and is bound again as it is",
      volumes.map((volume) => [claimOfVolume(volume), diskTitle(volume)]),
    ),
    exportsText(recovery, true),
    notRestoredText(recovery),
  ]
    .filter(Boolean)
    .join("\n\n");
}
