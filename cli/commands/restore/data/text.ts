import { ageOf, timeText } from "../../../backups/data/text";
import { claimOfVolume } from "../../../backups/loss/loss";
import type { LostPart, Recovery } from "../../../backups/loss/record";
import { titledTable } from "../../../base/terminal/table";
import { nameOf } from "../../../stack/cluster/objects";

const nouns: Readonly<Record<LostPart["kind"], string>> = {
  objects: "Kubernetes objects",
  volumes: "volumes",
  claim: "volume",
  dump: "database",
  bucket: "bucket",
  database: "database",
};

export const partTitle = ({ kind, name }: Pick<LostPart, "kind" | "name">): string =>
  name === undefined ? nouns[kind] : `${nouns[kind]} ${name}`;

const when = (time: string): readonly string[] => [timeText(time), ageOf({ id: "", time })];

/** Empty if all that was lost has a backup. */
export const withoutBackupText = ({ withoutBackup }: Recovery): string =>
  titledTable(
    "Lost, and without a backup",
    withoutBackup.map((line) => [line]),
  ).join("");

/** What returns, with the age of each backup. */
export function recoveryText(recovery: Recovery): string {
  const { stores, waiting, volumes } = recovery;
  const rows = (hasSurvived: boolean): readonly (readonly string[])[] =>
    waiting.flatMap(({ name, parts }) =>
      parts
        .filter(({ survives = false }) => survives === hasSurvived)
        .map((part) => [name, partTitle(part), ...when(part.time)]),
    );
  const ofStores = stores.flatMap(({ name, title, backup }) =>
    backup ? [[name, title, ...when(backup.time)]] : [],
  );
  return [
    ...titledTable("Returns from its backup", [...ofStores, ...rows(false)]),
    ...titledTable(
      "Has survived, and is set back to match its application; its present data is saved",
      rows(true),
    ),
    ...titledTable(
      "Has survived, and is bound again as it is",
      volumes.map((one) => [claimOfVolume(one), nameOf(one)]),
    ),
    withoutBackupText(recovery),
  ]
    .filter(Boolean)
    .join("\n\n");
}
