import { resolveApp } from "../../../platform/apps/model/resolve";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { distinctExports, exportsOf } from "../../../config/model/storage/shares";
import {
  inheritedBackupsOf,
  sharedDirectoriesOf,
} from "../../../platform/apps/model/sharedDirectories";
import { backupPrefix } from "../../../config/model/backups/destination";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import type { DataEntry } from "../../../config/model/backups/dataEntry";
import { isInShareBackup } from "../../../platform/backups/model/shareBackups";
import { verifyRunsOf } from "../../../platform/backups/model/server";
import { daysPerMonth } from "../../../base/cron";
import type { Settings } from "../../../config/sections/settings";
import { textAt } from "../../../base/json";
import { firstUploadText } from "../../../platform/backups/model/firstUpload";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { sharesNamespace } from "../../../config/sections/sharedStorage";
import type { PreviewEvents } from "./events";

const width = 96;

/** A list in indented lines. */
function wrapped(items: readonly string[]): readonly string[] {
  const lines = [" "];
  for (const [index, item] of items.entries()) {
    const text = index + 1 < items.length ? `${item},` : item;
    const last = lines.pop() ?? "";
    lines.push(
      ...(last.length + text.length < width ? [`${last} ${text}`] : [last, `    ${text}`]),
    );
  }
  return lines;
}

const withSize = (text: string, { sizeGiB }: DataEntry): string =>
  sizeGiB === undefined ? text : `${text} (${sizeGiB} GiB)`;

/** `volumes of a` and `volumes of b` become `volumes of a`, `b`. The first group has all that stand alone. */
function groupsOf(entries: readonly DataEntry[]): readonly (readonly string[])[] {
  const groups = [...Map.groupBy(entries, ({ name }) => /^\w+ of /.exec(name)?.[0] ?? name)];
  const alone = groups.flatMap(([, some]) => (some.length === 1 ? some : []));
  return [
    alone.map((entry) => withSize(entry.name, entry)),
    ...groups
      .filter(([, some]) => some.length > 1)
      .map(([start, some]) =>
        some.map((entry, index) =>
          withSize(index === 0 ? entry.name : entry.name.slice(start.length), entry),
        ),
      ),
  ].filter((items) => items.length > 0);
}

/** The heading of an entry: its place, or the reason for which it has none. */
function headingOf({ backup }: DataEntry, settings: Settings): string {
  if (backup.by === "nothing") return backup.reason;
  const { bucket, endpoint, retentionDays } = backup.bucket;
  const folder = backup.setting === "backup" ? `/${backupPrefix(settings)}` : "";
  return `to ${bucket}${folder} at ${new URL(endpoint).host}, kept ${retentionDays} days`;
}

/** Some S3 services charge for downloads, or limit them. */
function downloadLines(inventory: readonly DataEntry[], { appBackups }: Settings): string[] {
  const verified = inventory.filter(({ backup }) => backup.by === "restic");
  if (appBackups === undefined || verified.length === 0 || appBackups.verifyRuns === 0) return [];
  const passes = daysPerMonth(appBackups.cron) / verifyRunsOf(appBackups);
  const times = Number(passes.toPrecision(2));
  const sizeGiB = verified.reduce((sum, entry) => sum + (entry.sizeGiB ?? 0), 0);
  const size = `at most ${Math.ceil(sizeGiB * passes)} GiB by the sizes above, plus older versions and data without a size`;
  return [
    `verification: downloads the backups of volumes ${times === 1 ? "once" : `${times} times`} a month (verifyRuns)`,
    ...(sizeGiB > 0 ? [`  ${size}`] : []),
  ];
}

/** A database that is restored without its files lists photos that are gone. A ready-made application skips only caches. */
const halfSaved = (inventory: readonly DataEntry[], settings: Settings): readonly string[] =>
  resolvedAppsOf(settings).flatMap(({ entry, app }) => {
    const own = inventory.filter(({ namespace }) => namespace === app.name);
    if (!own.some(({ kind, backup }) => kind === "database" && backup.by !== "nothing")) return [];
    const inherited = settings.backup ? inheritedBackupsOf(app, settings) : [];
    const caches = resolveApp({ ...entry, skipBackup: undefined }, settings).app.skipBackup ?? [];
    const paths = [
      ...(settings.appBackups ? (entry.skipBackup ?? []) : Object.keys(app.volumes)),
      ...sharedDirectoriesOf(entry, settings)
        .filter(
          ({ storage = {}, directory }) =>
            !storage.readOnly &&
            !(settings.backup && isInShareBackup(settings, storage, directory)),
        )
        .map(({ mountPath }) => mountPath),
    ].filter(
      (path) => !caches.includes(path) && !inherited.some((volume) => volume.mountPath === path),
    );
    return paths.length === 0
      ? []
      : `warning: the database of ${app.name} has a backup, and its files in ${[...new Set(paths)].join(", ")} have none (docs/applications/data.md#where-the-photos-go)`;
  });

/** For each share that a plan gives a backup, unless the program has printed the same. */
export function firstUploadLines(
  settings: Settings,
  { changes, warnings }: Pick<PreviewEvents, "changes" | "warnings">,
): readonly string[] {
  const created = changes
    .filter(({ kind, operation }) => kind === "PersistentVolumeClaim" && operation === "create")
    .filter(({ after }) => textAt(after, "metadata", "namespace") === sharesNamespace)
    .map(({ after }) => textAt(after, "metadata", "name"));
  return distinctExports(exportsOf(settings))
    .filter((share) => created.includes(savedClaimName(share)))
    .map((share) => firstUploadText(share, settings))
    .filter((text) => !warnings.some((warning) => warning.includes(text)));
}

/** What is backed up and where, with the sizes that the stack file allows, and what is not. @param apps only theirs */
export function backupLines(settings: Settings, apps?: readonly string[]): readonly string[] {
  const inventory = inventoryOf(settings).filter(
    ({ namespace = "" }) => apps?.includes(namespace) ?? true,
  );
  const isSaved = ({ backup }: DataEntry): boolean => backup.by !== "nothing";
  const byHeading = (entries: readonly DataEntry[]) => [
    ...Map.groupBy(entries, (entry) => headingOf(entry, settings)),
  ];
  const saved = byHeading(inventory.filter(isSaved)).flatMap(([heading, entries]) => {
    const totalGiB = entries.reduce((sum, { sizeGiB = 0 }) => sum + sizeGiB, 0);
    return [
      `${heading}${totalGiB > 0 ? `; sizes are limits, ${totalGiB} GiB in all` : ""}:`,
      ...groupsOf(entries).flatMap((items) => wrapped(items)),
    ];
  });
  const others = byHeading(inventory.filter((entry) => !isSaved(entry))).flatMap(
    ([reason, entries]) => {
      const items = groupsOf(entries).flat();
      return wrapped(items.with(-1, `${items.at(-1) ?? ""}: ${reason}`));
    },
  );
  return [
    ...saved,
    ...(apps ? [] : downloadLines(inventory, settings)),
    ...(others.length > 0 ? ["not backed up:", ...others] : []),
    ...halfSaved(inventory, settings),
  ];
}
