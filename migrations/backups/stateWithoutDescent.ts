import { messageOf } from "../../base/messageOf";

/*
 * The backups of the state that 0.4.0 and earlier wrote. No file beside them records their descent, and their states
 * have the generation 0.
 */

interface Stored<Descent> {
  readonly time: Date;
  readonly descent?: Descent | undefined;
}

/**
 * Gives the last backup its descent, so that a state can be compared with it.
 *
 * @param backups oldest first
 * @param root their destination, for the message
 * @param descentIn downloads and decrypts a backup
 * @returns with `doubt` if that fails
 */
export async function withLastDescent<Descent, Backup extends Stored<Descent>>(
  backups: readonly Backup[],
  root: string,
  descentIn: (backup: Backup) => Promise<Descent>,
): Promise<{ readonly backups: readonly Backup[]; readonly doubt?: string }> {
  const last = backups.at(-1);
  if (last === undefined || last.descent !== undefined) return { backups };
  try {
    return { backups: backups.with(-1, { ...last, descent: await descentIn(last) }) };
  } catch (error) {
    const time = last.time.toISOString();
    const doubt = `the backup of ${time} at ${root} cannot be opened: ${messageOf(error)}`;
    return { backups, doubt };
  }
}

/** For two backups of which at least one has no descent. These succeed only each other, by their times. */
export const succeedsWithoutDescent = (later: Stored<object>, earlier: Stored<object>): boolean =>
  later.descent === undefined && earlier.descent === undefined && later.time > earlier.time;

/** An unchanged state of that generation keeps it in a further backup, so that its copies on other machines stay current. */
export const keepsGeneration = (generation: number): boolean => generation === 0;
