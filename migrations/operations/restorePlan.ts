import { FixableError } from "../../base/fixableError";
import type { KubernetesObject } from "../../base/kubernetes/kinds/live";
import { isOfUntaggedRun } from "../backups/untaggedSnapshots";

/*
 * The plan of an unfinished `hybrid restore`, in the cluster's record and in the project's journal.
 *
 * - 0.4.0 names no backup of a part, no claims of an application, and no bucket of a tenant. It chose them when it wrote.
 * - 0.5.0 names no backup of a database.
 * - Both have the time of the last upload for an archive of PostgreSQL, and no target.
 *
 * Only the repositories and the deployed jobs tell what such a plan lacks. So it is completed part by part, when the
 * restore reaches that part.
 */

interface Lists {
  /** Since 0.5.0. */
  readonly leftOut: readonly string[];
  /** Since 0.5.0. */
  readonly optedIn: readonly string[];
  /** Since 0.6.0. */
  readonly withSurvivors: readonly string[];
}

const emptyLists: Lists = { leftOut: [], optedIn: [], withSurvivors: [] };

/** Adds the lists that a stored plan lacks. */
export const withAllLists = <Plan extends Lists>(stored: Plan): Plan => ({
  ...emptyLists,
  ...stored,
});

interface Timed {
  readonly id: string;
  /** ISO 8601. */
  readonly time: string;
}

/** The data to which a part is written. */
export interface PartHolder<Backup> {
  readonly owner: string;
  readonly title: string;
  readonly isContinuous: boolean;
  /** It is one of several buckets of its owner. */
  readonly isNamedBucket: boolean;
  readonly list: () => Promise<readonly Backup[]>;
}

/** How today's plan chooses and prints. */
export interface Choice<Backup> {
  /** The last backup until the time of `--at`. */
  readonly last: (backups: readonly Backup[]) => Backup | undefined;
  readonly nearest: (backups: readonly Backup[], anchor: Timed) => Backup | undefined;
  readonly timeText: (time: string) => string;
}

/** The backup of each part of one namespace, in the order of the parts. */
export class PartBackups<Backup extends Timed> {
  /** The backup that gives the time of the other parts. */
  #anchor: Timed | undefined;

  /** @param isMatched the parts return to one time */
  public constructor(
    private readonly isMatched: boolean,
    private readonly choice: Choice<Backup>,
  ) {}

  /** @returns undefined for a bucket of a tenant that is newer than its last backup */
  public async of(
    part: { readonly time: string; readonly backup?: Backup },
    holder: PartHolder<Backup>,
  ): Promise<Backup | Timed | undefined> {
    const backup = part.backup ?? (await this.#choose(part.time, holder));
    this.#anchor ??= backup;
    return backup;
  }

  async #choose(planned: string, holder: PartHolder<Backup>): Promise<Backup | Timed | undefined> {
    const { last, nearest, timeText } = this.choice;
    const anchor = this.isMatched ? this.#anchor : undefined;
    const time = anchor?.time ?? planned;
    if (holder.isContinuous) return { id: time, time };
    const backups = await holder.list();
    const backup = anchor ? nearest(backups, anchor) : last(backups);
    if (backup !== undefined || (holder.isNamedBucket && backups.length === 0)) return backup;
    throw new FixableError(
      `${holder.title}: expected the backup of ${timeText(planned)}, got none`,
      `check the bucket, or restore another: hybrid app restore ${holder.owner} --at <id> --replace --all`,
    );
  }
}

/**
 * The claims of an application to write, if its part names none: the lost ones. Empty if the plan knows none of them.
 *
 * @param saved those that its backups have
 */
export const lostClaimsAmong = (
  saved: readonly string[],
  namespace: string,
  { claims }: { readonly claims: readonly { readonly object: KubernetesObject }[] },
): readonly string[] =>
  saved.filter((name) =>
    claims.some(
      ({ object: { metadata } }) => metadata?.namespace === namespace && metadata.name === name,
    ),
  );

/**
 * The buckets of a tenant to write, if its part names none: those of its last backup, and the declared ones. A client
 * can create a bucket without Kubernetes, so only the repository knows all.
 *
 * @param saved the regular backups of its buckets, each with the path of its bucket
 * @param last the last one of them until the time of `--at`
 */
export function bucketsOfTenant(
  saved: readonly { readonly time: string; readonly path: string }[],
  last: Pick<Timed, "time"> | undefined,
  declared: readonly string[],
): readonly string[] {
  const ofLastRun = saved.filter(({ time }) => last && isOfUntaggedRun(time, last.time));
  return [...new Set([...ofLastRun.map(({ path }) => path.replace(/.*\//, "")), ...declared])];
}

/** The time that an archive reached when the plan was made. Undefined for a last upload, which follows the last commit. */
export const reachedTimeOf = (planned: Timed & { readonly target?: object }): string | undefined =>
  planned.target === undefined ? undefined : planned.time;
