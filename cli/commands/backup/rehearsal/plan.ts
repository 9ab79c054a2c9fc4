import { FixableError } from "../../../../base/fixableError";
import { inventoryOf } from "../../../../platform/backups/model/inventory";
import type { Backup, Holder } from "../../../backups/data/holder";
import { timeText } from "../../../backups/data/text";
import type { BucketContext } from "../../../backups/loss/loss";
import { type LostPart, partStep, type Recovery } from "../../../backups/loss/record";
import { matchDatabases } from "../../../backups/recovery/moments";
import { chooseBackups } from "../../../backups/recovery/offers";
import { planRecovery } from "../../../backups/recovery/plan";
import { withLostExport } from "../../../backups/recovery/sharedExport";
import { formerStorage } from "../../../backups/recovery/storage";
import { storesOf } from "../../../backups/recovery/stores";
import { partTitle } from "../../../backups/recovery/text";
import { namespaceOf, qualifiedName } from "../../../stack/cluster/objects";
import type { Resource } from "../../../stack/state/resources";

export interface TestPlan extends Pick<Recovery, "stores" | "waiting"> {
  /** The backup of the objects, which the planner has read. */
  readonly objects: Backup | undefined;
}

/** The plan of `hybrid restore` after the loss of all nodes, disks and exports. @param names the owners whose backups must be readable; none means all */
export async function planTotalLoss(
  context: BucketContext,
  resources: readonly Resource[],
  names: readonly string[],
): Promise<TestPlan> {
  const storage = await formerStorage(context, resources);
  const stores = storesOf(context.settings);
  // A namespace can have the name of a store.
  const needed = stores
    .filter(({ users }) => users.some((user) => names.includes(user)))
    .map(({ name }) => name);
  const skipped = [
    ...storage.claims.map(namespaceOf),
    ...inventoryOf(context.settings).flatMap(({ namespace }) => namespace ?? []),
    ...stores.map(({ name }) => name),
  ].filter((name) => names.length > 0 && ![...names, ...needed].includes(name));
  const lostClaims = storage.claims.map(qualifiedName);
  let plan = await planRecovery(
    context,
    { isNewCluster: true, storage, lostClaims, volumes: [] },
    { skipped, offersSkip: false },
  );
  for (const saved of plan.savedExports ?? [])
    if (!saved.part.moved) plan = withLostExport(plan, saved);
  return {
    ...(await matchDatabases(context, await chooseBackups(plan), { skipped })),
    objects: storage.backup,
  };
}

/** The holder of an owner's only bucket has no name. */
const holds = (holder: Holder, owner: string, part: LostPart): boolean =>
  [part, ...(part.kind === "bucket" ? [{ kind: part.kind }] : [])].some(
    (variant) => partStep(owner, variant) === partStep(holder.owner, holder),
  );

/** What a restore needs, and the test of some holders does not prove. @param names none means all owners */
export const untestedParts = (
  { waiting }: TestPlan,
  holders: readonly Holder[],
  names: readonly string[],
): readonly { readonly owner: string; readonly line: string }[] =>
  waiting.flatMap(({ name: owner, parts, exportsOf = [] }) => {
    if (names.length > 0 && !names.includes(owner)) return [];
    const ofParts = parts.flatMap((part) => {
      const title = `${partTitle(part)} of ${owner}`;
      if (part.kind !== "objects" && !holders.some((holder) => holds(holder, owner, part)))
        return `${title}: is not found in the cluster`;
      return [part, ...(part.offers ?? [])].some(({ backup }) => backup?.isIncomplete)
        ? `${title}: its newest backup lacks files. Fix: hybrid backup ${owner}`
        : [];
    });
    const ofShares = exportsOf
      .filter((namespace) => !holders.some((holder) => holder.owner === namespace))
      .map(
        (namespace) => `shared directories of ${owner}: need 'hybrid backup --test ${namespace}'`,
      );
    return [...ofParts, ...ofShares].map((line) => ({ owner, line }));
  });

/** What the plan restores for a holder. For PostgreSQL: each time of its instance, oldest first. @param owners those that are tested */
function backupsOf(
  { stores, waiting, objects }: TestPlan,
  holder: Holder,
  owners: readonly string[],
): readonly Backup[] {
  if (holder.kind === "snapshot")
    return [
      (holder.owner === "objects"
        ? objects
        : stores.find(({ name }) => name === holder.owner)?.backup) ?? [],
    ].flat();
  if (!holder.isContinuous)
    return waiting.flatMap(({ name, parts }) =>
      parts.filter((part) => holds(holder, name, part)).flatMap(({ backup }) => backup ?? []),
    );
  const store = stores.find(({ name }) => holder.sharedAs === `PostgreSQL ${name}`);
  if (store?.backup === undefined) return [];
  const users = waiting.filter(
    ({ name, stores: own }) => own.includes(store.name) && owners.includes(name),
  );
  const copies = users.flatMap(({ parts }) =>
    parts.filter(({ kind }) => kind === "database").flatMap(({ backup }) => backup ?? []),
  );
  const broken = [store.end, store.backup, ...copies].find((backup) => backup?.gap);
  if (broken?.gap) {
    // A database follows the time of its files, so they need a backup after the gap too.
    const due = users
      .filter(({ name, parts }) => name === holder.owner || parts.some(({ backup }) => backup?.gap))
      .flatMap(({ name, exportsOf = [] }) => [name, ...exportsOf]);
    throw new FixableError(
      `a restore ends at ${timeText(broken.time)}, because ${broken.gap}`,
      `hybrid backup ${[...new Set([holder.owner, ...due])].join(" ")}`,
    );
  }
  return [...new Set([...copies, store.backup, store.end ?? store.backup].map(({ time }) => time))]
    .toSorted()
    .map((time) => ({ id: "", time }));
}

/** The same holder with only the backups of the plan. Its test restores each of them. */
export const asPlanned = (plan: TestPlan, holder: Holder, owners: readonly string[]): Holder => ({
  ...holder,
  list: async (log) => {
    const planned = backupsOf(plan, holder, owners);
    if (planned.length > 0) return planned;
    const all = await holder.list(log);
    // Several claims can have a backup of one export, and the plan takes one of them.
    if (all.length === 0 || holder.isOptedOut || holder.isExport) return all;
    throw new FixableError(
      "it has a backup, which a restore would not use",
      `hybrid backup ${holder.owner} objects`,
    );
  },
  test: async (backup, log) => {
    if (!holder.isContinuous) return holder.test?.(backup, log, owners);
    const all = backupsOf(plan, holder, owners);
    for (const planned of all) {
      // A database can be newer than the files of another application.
      const copied = plan.waiting
        .filter(({ parts }) =>
          parts.some(({ kind, time }) => kind === "database" && time === planned.time),
        )
        .map(({ name }) => name);
      await holder.test?.(planned, log, planned === all.at(-1) ? owners : copied);
    }
    return undefined;
  },
});
