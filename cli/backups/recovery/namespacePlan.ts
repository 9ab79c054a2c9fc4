import { snapshotHosts } from "../../../platform/backups/components/snapshotScripts";
import { backedUpPaths } from "../../../platform/apps/components/volumeBackup";
import {
  claimPath,
  dumpPath,
  markedTag,
} from "../../../platform/backups/components/claims/podScripts";
import { searchSettings } from "../../../platform/backups/components/claims/search";
import { FixableError } from "../../../base/fixableError";
import { uniqueBy } from "../../../base/uniqueBy";
import { appsIn } from "../../../platform/apps/model/resolved";
import {
  bucketJobName,
  bucketRepository,
  presentTag,
} from "../../../platform/backups/model/buckets";
import { backupMark, tenantNamespacesOf } from "../../../platform/backups/model/claimBackups";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { volumeName } from "../../../platform/apps/model/names";
import { namespaceOwners } from "../../../config/model/cluster/installedParts";
import type { Settings } from "../../../config/sections/settings";
import { sharesNamespace } from "../../../config/sections/sharedStorage";
import { savedNameIn } from "../../../config/model/storage/sharedVolume";
import { skipPatternsIn } from "../../../platform/backups/model/skipPatterns";
import { isOfUntaggedRun } from "../../../migrations/backups/untaggedSnapshots";
import { findClaims } from "../data/claims/search";
import { nearestBackup } from "../data/selection";
import { timeText } from "../data/text";
import { lastUntil } from "../loss/files";
import { areLost, claimsOfCluster, clusterOf, isLost, type Loss } from "../loss/loss";
import type { LostStore, LostPart, Waiting } from "../loss/record";
import type { Store } from "../loss/store";
import {
  annotationOf,
  findNamed,
  nameOf,
  namespaceOf,
  qualifiedName,
} from "../../stack/cluster/objects";
import { disksOf, offersOf } from "./offers";
import type { Repositories, Snapshot } from "./repositories";
import { type Found, isSharedClaim } from "./sharedExport";
import { bucketsOf } from "./stores";
import { partTitle } from "./text";

export interface Facts {
  readonly settings: Settings;
  /** The stack that gets the data. */
  readonly target: Settings;
  readonly loss: Loss;
  /** The lost ones. */
  readonly stores: readonly (Store & LostStore)[];
  readonly isOfStore: (claim: PersistentVolumeClaim) => boolean;
  readonly repositories: Repositories;
  /** Whether neither the stack file nor `custom/` has this application. */
  readonly isRemoved: (name: string) => boolean;
}

type Wanted = Pick<LostPart, "kind" | "name">;

export interface NamespacePlan {
  readonly waiting?: Waiting | undefined;
  readonly withoutBackup: readonly string[];
  readonly leftOut: readonly string[];
  /** Whether one of its volumes or its bucket has survived. */
  readonly hasSurvivors?: boolean;
  readonly shared: readonly Found[];
}

/** Each method that finds no backup, or leaves one out, notes that. */
class Planner {
  public readonly withoutBackup: string[] = [];
  public readonly leftOut: string[] = [];

  public constructor(
    private readonly name: string,
    private readonly facts: Facts,
  ) {}

  /** The backups of one kind of data. @param path of a series */
  public async series(host: string, path?: string): Promise<readonly Snapshot[]> {
    const repository = host === "bucket" ? bucketRepository(this.name) : this.name;
    const all = await this.facts.repositories.snapshots(repository);
    return all.filter(
      (snapshot) => snapshot.host === host && (path ?? snapshot.path) === snapshot.path,
    );
  }

  /** The part with its last backup, or with the one nearest to the anchor. @throws Error if `--at` excludes all */
  public chosen(
    part: Wanted,
    series: readonly Snapshot[],
    anchor?: LostPart,
  ): LostPart | undefined {
    const { at } = this.facts.loss;
    const backups = series.map(({ backup }) => backup);
    const backup = anchor?.backup ? nearestBackup(backups, anchor.backup) : lastUntil(backups, at);
    if (backup === undefined) {
      if (backups.length === 0) return undefined;
      throw new FixableError(
        `${partTitle(part)} of ${this.name}: has only backups after ${at ? timeText(at) : "now"}`,
        "choose a later --at, or check the clock",
      );
    }
    const variants = anchor?.offers?.map(
      ({ backup: other }) =>
        [
          other.id,
          { ...part, ...offersOf(series, nearestBackup(backups, other) ?? backup) },
        ] as const,
    );
    return {
      ...part,
      ...offersOf(series, backup),
      ...(variants && { variants: Object.fromEntries(variants) }),
    };
  }

  /** @param claims the lost ones of an application */
  public async volumes(claims: readonly string[]): Promise<readonly LostPart[]> {
    const { name, facts } = this;
    if (claims.length === 0) return [];
    if (facts.isRemoved(name)) {
      if (facts.repositories.names.includes(name))
        this.leftOut.push(
          `${name}: is not in the stack file. If you add it: hybrid app restore ${name}`,
        );
      return [];
    }
    const app = appsIn(facts.target).find((candidate) => candidate.name === name);
    const saved = claims.filter(
      (claim) => !app || backedUpPaths(app).map(volumeName).includes(claim),
    );
    for (const claim of claims.filter((lostClaim) => !saved.includes(lostClaim)))
      this.#lacks({ kind: "claim", name: claim });
    if (saved.length === 0) return [];
    const series = await this.series(snapshotHosts.backup);
    const part = this.chosen({ kind: "volumes" }, series);
    if (!part) return this.#lacks({ kind: "volumes" });
    const claimsIn = async ({ backup }: Pick<LostPart, "backup">): Promise<readonly string[]> =>
      (await series.find((snapshot) => snapshot.backup === backup)?.claimsAmong(saved)) ?? [];
    const offers =
      part.offers &&
      (await Promise.all(
        part.offers.map(async (offer) => ({ ...offer, claims: await claimsIn(offer) })),
      ));
    const found = offers
      ? [...new Set(offers.flatMap((offer) => offer.claims))]
      : await claimsIn(part);
    for (const claim of saved.filter((savedClaim) => !found.includes(savedClaim)))
      this.#lacks({ kind: "claim", name: claim }, ": is newer than the backup");
    return found.length > 0
      ? [{ ...part, claims: found, ...(offers && { offers }), ...(!app && { isUndeclared: true }) }]
      : [];
  }

  /** A claim, or a cluster of CloudNativePG, that no application declares. */
  public async claim(
    part: Required<Wanted>,
    isSaved: boolean,
    anchor?: LostPart,
  ): Promise<readonly LostPart[]> {
    const series = await (part.kind === "dump"
      ? this.series("database", dumpPath(part.name))
      : this.series("claim", claimPath(part.name)));
    if (isSaved || series.length === 0) {
      const chosen = this.chosen(part, series, anchor);
      return chosen ? [chosen] : this.#lacks(part);
    }
    this.leftOut.push(`${partTitle(part)} of ${this.name}: has opted out since, and starts empty`);
    return [];
  }

  /** A client can create and delete a bucket without Kubernetes, so the last run of the backup tells which exist. */
  public async buckets(anchor?: LostPart): Promise<readonly LostPart[]> {
    const all = await this.series("bucket");
    const run = this.chosen({ kind: "bucket" }, all, anchor);
    const last = (run?.offers?.find(({ backup }) => backup.isIncomplete) ?? run)?.backup;
    if (last === undefined) return this.#lacks({ kind: "bucket" });
    const { tags = [] } = all.find(({ backup }) => backup === last) ?? {};
    const present = tags.flatMap((tag) =>
      tag.startsWith(presentTag) ? tag.slice(presentTag.length) : [],
    );
    const saved = Map.groupBy(all, ({ path }) => path.replace(/.*\//, ""));
    for (const name of present) if (!saved.has(name)) this.#lacks({ kind: "bucket", name });
    return [...saved].flatMap(([name, series]) => {
      const isCurrent = ({ backup }: Snapshot): boolean =>
        present.length > 0
          ? present.includes(name) && Date.parse(backup.time) <= Date.parse(last.time)
          : isOfUntaggedRun(backup.time, last.time);
      if (series.some(isCurrent))
        return this.chosen({ kind: "bucket", name }, series, anchor) ?? [];
      this.leftOut.push(
        `bucket ${name} of ${this.name}: is not in the backup of ${timeText(last.time)}`,
      );
      return [];
    });
  }

  #lacks(part: Wanted, reason = ""): readonly LostPart[] {
    this.withoutBackup.push(`${partTitle(part)} of ${this.name}${reason}`);
    return [];
  }
}

/** Only `hybrid:backup` marks them. Without it, nothing else of a namespace is in a repository. */
function isOfApp(claim: PersistentVolumeClaim, settings: Settings): boolean {
  if (settings.backup !== undefined) return annotationOf(claim, backupMark) === "application";
  return (
    annotationOf(claim, "pulumi.com/skipAwait") === "true" &&
    !namespaceOwners(settings).has(namespaceOf(claim))
  );
}

/** The lost claims and clusters of CloudNativePG that no application declares. */
function undeclared(
  name: string,
  lost: readonly PersistentVolumeClaim[],
  loss: Loss,
): readonly Required<Wanted>[] {
  const parts = lost.flatMap((claim): readonly Required<Wanted>[] => {
    const cluster = clusterOf(claim);
    if (cluster === "") return [{ kind: "claim", name: nameOf(claim) }];
    return areLost(loss, claimsOfCluster(loss, name, cluster))
      ? [{ kind: "dump", name: cluster }]
      : [];
  });
  return uniqueBy(parts, partTitle);
}

/** What one namespace gets back, and what it has lost without a backup. @throws Error if a backup is not readable */
export async function planNamespace(name: string, facts: Facts): Promise<NamespacePlan> {
  const { settings, loss, repositories, isOfStore } = facts;
  const buckets = bucketsOf(settings)?.claim;
  // Its claims return bucket by bucket.
  if (name === buckets?.namespace) return { withoutBackup: [], leftOut: [], shared: [] };
  const isTenant = tenantNamespacesOf(settings).includes(name);
  const entries = inventoryOf(settings).filter(({ namespace }) => namespace === name);
  const all = loss.storage.claims.filter(
    (claim) => namespaceOf(claim) === name && !isOfStore(claim),
  );
  const claims = all.filter((claim) => !isSharedClaim(claim));
  const lost = claims.filter((claim) => isLost(loss, claim));
  const hasBucket = buckets !== undefined && entries.some(({ kind }) => kind === "bucket");
  const isBucketLost =
    hasBucket &&
    areLost(
      loss,
      loss.storage.claims.filter(
        (claim) => qualifiedName(claim) === qualifiedName({ metadata: buckets }),
      ),
    );
  const stores = facts.stores.filter(({ users }) => users.includes(name));
  const hasDatabase =
    entries.some(({ backup }) => backup.by === "barman") && stores.every(({ backup }) => backup);
  const app = appsIn(settings).find((candidate) => candidate.name === name);
  const caches = (app?.skipBackup ?? []).map(volumeName);
  const hasFiles = claims.some((claim) => !lost.includes(claim) && !caches.includes(nameOf(claim)));
  // A volume that has survived is of today, and is not overwritten.
  const isMatched = !isTenant && !hasFiles && (hasBucket || hasDatabase);

  const planner = new Planner(name, facts);
  const { withoutBackup, leftOut } = planner;
  const parts: LostPart[] = [];
  const anchor = (): LostPart | undefined => (isMatched ? parts[0] : undefined);
  const { backup: objects } = loss.storage;
  if (isTenant && loss.isNewCluster) {
    if (objects) parts.push({ kind: "objects", time: objects.time, backup: objects });
    else withoutBackup.push(`${partTitle({ kind: "objects" })} of ${name}`);
  }
  const ofApp = (claim: PersistentVolumeClaim): boolean => isOfApp(claim, settings);
  // After `hybrid destroy`, only a backup of the objects names the claims. The program creates them again.
  const isUnlisted = loss.isNewCluster && !claims.some(ofApp) && repositories.names.includes(name);
  const volumes =
    isUnlisted && app ? backedUpPaths(app).map(volumeName) : lost.filter(ofApp).map(nameOf);
  parts.push(...(await planner.volumes(volumes)));
  const listed = { namespaces: loss.storage.namespaces, claims: lost, reports: [] };
  const saved = settings.backup ? findClaims(listed, searchSettings(settings)) : [];
  for (const part of undeclared(
    name,
    lost.filter((claim) => !ofApp(claim)),
    loss,
  )) {
    const isSaved = saved.some((found) => found.name === part.name);
    parts.push(...(await planner.claim(part, isSaved, anchor())));
  }
  if (isBucketLost) parts.push(...(await planner.buckets(anchor())));

  const shared: Found[] = [];
  const ofShares = all.filter(isSharedClaim);
  const hasShares = ofShares.length > 0 || name === sharesNamespace;
  // A renamed or moved share has backups under its former name.
  const former = (hasShares ? await planner.series("claim") : [])
    .map(({ path }) => path.replace(/.*\//, ""))
    .filter((claimName) => savedNameIn(claimName));
  for (const claim of new Set([...ofShares.map(nameOf), ...former])) {
    const present = findNamed(ofShares, claim);
    const series = await planner.series("claim", claimPath(claim));
    // An export whose backups began after `--at` has none to offer.
    const early = series.filter(({ backup }) => lastUntil([backup], loss.at));
    // An empty share can have taken the place of the lost one. Only a snapshot with files names its disk.
    const filled = early.filter(
      (own) => disksOf(own).length > 0 || own.tags.includes(markedTag) || own.backup.isIncomplete,
    );
    const part = planner.chosen({ kind: "claim", name: claim }, filled.length > 0 ? filled : early);
    const skips = skipPatternsIn(early.find(({ backup }) => backup === part?.backup)?.tags ?? []);
    if (part)
      shared.push({
        namespace: name,
        part: { ...part, isShared: true, ...(skips && { skips }) },
        isFormer: !present,
      });
  }
  const awaited = stores.filter(({ backup }) => backup !== undefined).map((store) => store.name);
  const jobs = hasBucket ? [`${buckets.namespace}/${bucketJobName(name)}`] : [];
  const waits = parts.length + awaited.length > 0;
  const waiting = waits ? { name, parts, stores: awaited, isMatched, jobs } : undefined;
  const hasSurvivors = hasFiles || (hasBucket && !isBucketLost);
  return { waiting, withoutBackup, leftOut, shared, hasSurvivors };
}
