import { type ExportedState, parseState } from "../../../base/pulumi/state";
import { withLastDescent } from "../../../migrations/backups/stateWithoutDescent";
import type { StackContext } from "../../stack/context";
import { identityFile } from "../../stack/passphrase";
import { projectName } from "../../stack/project/pulumiFiles";
import { creationOf } from "../../stack/state/generation";
import { readLossy } from "../../../base/text";
import { readArchive } from "./archive";
import { comparePositions, type Descent, digestOf, positionOf } from "./descent";
import type { Destination } from "./destinations";
import { decrypt, readIdentities } from "./encryption";
import type { StoredBackup } from "./remote";

type Place = Pick<StackContext, "directory" | "stack">;

/** What a destination has of one stack. */
export interface Stock {
  /** The verified backups, oldest first. */
  readonly backups: readonly StoredBackup[];
  readonly newest?:
    (StoredBackup & { readonly root: string; readonly descent: Descent }) | undefined;
  /** Why the last backup is not compared. */
  readonly doubt?: string | undefined;
}

/** The last of the backups that are furthest ahead, among those that record their descent. */
export const furthestAhead = <Backup extends Pick<StoredBackup, "descent">>(
  backups: readonly Backup[],
): (Backup & { readonly descent: Descent }) | undefined =>
  backups
    .filter(
      (backup): backup is Backup & { readonly descent: Descent } => backup.descent !== undefined,
    )
    .toSorted((a, b) => comparePositions(a.descent, b.descent))
    .at(-1);

/** Decrypts a backup, and takes its descent from its state. */
async function descentIn(
  directory: string,
  { store }: Destination,
  { path }: StoredBackup,
): Promise<Descent> {
  const identities = await readIdentities(readLossy(identityFile(directory)));
  const archive = readArchive(await decrypt(await store.download(path), identities));
  const state = parseState(archive.state);
  return { ...positionOf(state), parent: 0, digest: digestOf(state, archive) };
}

/** @throws BackupError if the destination cannot be listed */
export async function stockAt(
  { directory, stack }: Place,
  destination: Destination,
): Promise<Stock> {
  const [{ root }, project] = [destination.store, projectName(directory)];
  const backups = (await destination.store.list()).filter(
    (backup) => backup.project === project && backup.stack === stack && backup.isVerified,
  );
  const { backups: compared, doubt } = await withLastDescent(backups, root, (last) =>
    descentIn(directory, destination, last),
  );
  const found = furthestAhead(compared);
  return { backups, newest: found && { ...found, root }, doubt };
}

/** Why a state must neither be deployed nor backed up; undefined if it descends from the newest of these backups. */
export function outdatedBy(
  stack: string,
  state: ExportedState,
  stocks: readonly Stock[],
): { readonly seen: string; readonly fix: string } | undefined {
  const newest = furthestAhead(stocks.flatMap((stock) => stock.newest ?? []));
  if (newest === undefined || comparePositions(positionOf(state), newest.descent) >= 0)
    return undefined;
  const time = newest.time.toISOString();
  const isLast = stocks.every(({ backups }) =>
    backups.every((stored) => stored.time <= newest.time),
  );
  const backup = `the backup of ${time} at ${newest.root}`;
  const restore = `hybrid state restore --stack ${stack} --replace --with-project${isLast ? "" : ` --at ${time}`}`;
  const supersede = `hybrid state backup --stack ${stack} --supersede`;
  // After `pulumi stack rm`, the restore would overwrite the keys of the new cluster with those of a destroyed one.
  if (creationOf(state) > newest.time.getTime()) {
    return {
      seen: `the stack was created anew after ${backup}, and does not descend from it`,
      fix: `for a new cluster, ${supersede}\nIf the cluster of that backup still runs, return to its state instead: ${restore}`,
    };
  }
  return {
    seen: `the state is outdated: it does not descend from ${backup}`,
    fix: `${restore}\nTo continue with this state and project instead: ${supersede}`,
  };
}
