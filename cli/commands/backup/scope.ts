import { appsIn } from "../../../platform/apps/model/resolved";
import { nearest } from "../../../base/nearest";
import { formatValue } from "../../../config/problems/problem";
import { ownersOf } from "../../backups/data/each";
import { type Gap, gapsOf } from "../../backups/data/gaps";
import type { BackupContext, Holder } from "../../backups/data/holder";
import { type FoundHolders, findHolders } from "../../backups/data/searches";
import { confirmedBackups } from "../../backups/loss/files";
import { UsageError } from "../../base/command/exitCodes";

/** What a command works on. */
export interface Scope extends FoundHolders {
  readonly gaps: readonly Gap[];
}

/** A role in the cluster is enough for a list, but not to confirm an empty one. */
function confirming(context: BackupContext, holder: Holder): Holder {
  const hasKey = (): Promise<boolean> =>
    context.secrets().then(
      ({ backupSecretKey }) => Boolean(backupSecretKey),
      () => false,
    );
  return { ...holder, list: (log) => confirmedBackups(context, holder, log, hasKey) };
}

/** @param names of owners; none means all @throws UsageError for a name that has no data */
export async function scopeOf(
  context: BackupContext,
  names: readonly string[],
  searches?: Parameters<typeof findHolders>[2],
): Promise<Scope> {
  const { settings } = context;
  const { holders, failures } = await findHolders(context, names, searches);
  const gaps = gapsOf(settings, failures.length === 0 ? holders : undefined);
  const ownersIn = (found: FoundHolders): readonly string[] => [
    ...new Set([...ownersOf(found.holders), ...gaps.flatMap(({ owner }) => owner ?? [])]),
  ];
  const other = names.find((name) => !ownersIn({ holders, failures }).includes(name));
  if (other === undefined || failures.length > 0) {
    const isNamed = ({ owner = "" }: Gap): boolean => names.length === 0 || names.includes(owner);
    const confirmed = holders.map((holder) => confirming(context, holder));
    return { holders: confirmed, failures, gaps: gaps.filter(isNamed) };
  }
  const known = ownersIn(await findHolders(context, [], searches));
  const isApp = appsIn(settings).some(({ name }) => name === other);
  const meant = isApp ? undefined : nearest(other, known);
  throw new UsageError(
    `data: expected one that holds data, got ${formatValue(other)}`,
    meant === undefined ? `choose from ${known.join(", ")}` : `write ${meant}`,
  );
}
