import { mergeJson, objectAt } from "../../../../base/json";
import type { PersistentVolumeClaim } from "../../../../base/kubernetes/kinds/builtIn";
import { uniqueBy } from "../../../../base/uniqueBy";
import { claimOfVolume, type Loss } from "../../../backups/loss/loss";
import type { Manifest } from "../../../backups/loss/manifest";
import { type LostPart, type Recovery, RestoreRecord } from "../../../backups/loss/record";
import { nameOf, namespaceOf, qualifiedName } from "../../../stack/cluster/objects";
import { isSharedClaim } from "../../../backups/recovery/sharedExport";
import { partTitle } from "../../../backups/recovery/text";

/* A loss during a restore. The disks that the first restore has created can be half filled. */

export const unboundNote =
  "The disks that the unfinished restore has created stay unbound, also those of applications that had started.";

/** For a cluster that is lost again: those disks stay unbound, and the ones that it had bound are looked for again. */
export function disksAfter<Fates extends Pick<Loss, "lostClaims" | "volumes">>(
  earlier: Recovery | undefined,
  claims: readonly PersistentVolumeClaim[],
  fatesOf: (claims: readonly PersistentVolumeClaim[]) => Fates,
): Fates {
  const unfilled = earlier?.claims.map(({ object }) => qualifiedName(object)) ?? [];
  const others = claims
    .filter((claim) => !unfilled.includes(qualifiedName(claim)))
    .map((claim) => {
      const volume = earlier?.volumes.find(
        (candidate) => claimOfVolume(candidate) === qualifiedName(claim),
      );
      return volume ? objectAt(mergeJson(claim, { spec: { volumeName: nameOf(volume) } })) : claim;
    });
  const fates = fatesOf(others);
  return { ...fates, lostClaims: [...fates.lostClaims, ...unfilled] };
}

/** The volumes of both losses, whichever backup the owner chooses. */
function withClaimsOf(all: readonly LostPart[], part: LostPart): LostPart {
  const claimsIn = (id?: string): readonly string[] => [
    ...new Set(
      all.flatMap(
        (planned) =>
          (planned.offers?.find(({ backup }) => backup.id === id) ?? planned).claims ?? [],
      ),
    ),
  ];
  const offers = part.offers?.map((offer) => ({ ...offer, claims: claimsIn(offer.backup.id) }));
  return { ...part, claims: claimsIn(), ...(offers && { offers }) };
}

/** For a cluster that survives: the new plan, with all that the first restore has not brought back. */
export function withUnfinished(
  next: Recovery,
  { recovery: earlier, stores, waiting }: Pick<RestoreRecord, "recovery" | "stores" | "waiting">,
): Recovery {
  const all = [...waiting, ...next.waiting];
  const wasUndecided = (earlier.undecidedDisks ?? []).map(({ claim }) => namespaceOf(claim));
  const pendingStores = [...stores, ...next.stores].map(({ name }) => name);
  const joined = uniqueBy(all, ({ name }) => name).map((namespace) => {
    const both = all.filter(({ name }) => name === namespace.name);
    const listed = both.flatMap((entry) => entry.parts);
    // The database gets its time after the choice.
    const isOpen = namespace.parts.some(({ isUndecided }) => isUndecided);
    const parts = uniqueBy(listed, partTitle)
      .filter(({ kind }) => kind !== "database" || !isOpen)
      .map((part) => (part.claims ? withClaimsOf(listed, part) : part));
    // A database follows the time of the other parts.
    const rank = ({ kind }: LostPart): number => Number(kind === "database");
    return {
      ...both[0],
      ...namespace,
      parts: parts.toSorted((a, b) => rank(a) - rank(b)),
      // Its files get their time only now, so a database that is back counts as one that has survived.
      stores: both
        .flatMap((entry) => entry.stores)
        .filter((name) => !wasUndecided.includes(namespace.name) || pendingStores.includes(name)),
    };
  });
  const withWaiting = <Item extends Manifest>(
    former: readonly Item[],
    own: readonly Item[],
  ): readonly Item[] =>
    uniqueBy(
      [
        ...former.filter(({ object }) =>
          waiting.some(({ name }) => name === (namespaceOf(object) || nameOf(object))),
        ),
        ...own,
      ],
      ({ path }) => path,
    );
  const judgedAgain = [
    ...next.claims.map(({ object }) => object),
    ...(next.undecidedDisks ?? []).map(({ claim }) => claim),
  ].map(qualifiedName);
  return {
    ...next,
    continues: earlier.id,
    objects: earlier.objects,
    // The end of the restore records their names.
    volumes: [
      ...earlier.volumes.filter((volume) => !judgedAgain.includes(claimOfVolume(volume))),
      ...next.volumes,
    ],
    rebound: [
      ...(earlier.rebound ?? []).filter(
        ({ object }) => !judgedAgain.includes(qualifiedName(object)),
      ),
      ...(next.rebound ?? []),
    ],
    stores: uniqueBy([...stores, ...next.stores], ({ name }) => name),
    waiting: joined,
    // A disk that the first restore has created is no survivor.
    withSurvivors: next.withSurvivors.filter(
      (name) =>
        waiting.every((namespace) => namespace.name !== name) ||
        earlier.withSurvivors.includes(name),
    ),
    namespaces: withWaiting(earlier.namespaces, next.namespaces),
    // A cluster that survives replaces the volumes of these claims, and that of the export must stay.
    claims: withWaiting(
      earlier.claims.filter(({ object }) => !isSharedClaim(object)),
      next.claims,
    ),
    databases: withWaiting(earlier.databases, next.databases),
    withoutBackup: [...new Set([...earlier.withoutBackup, ...next.withoutBackup])],
    lostShares: [...new Set([earlier, next].flatMap(({ lostShares = [] }) => lostShares))],
    optedIn: [...new Set([...earlier.optedIn, ...next.optedIn])],
  };
}
