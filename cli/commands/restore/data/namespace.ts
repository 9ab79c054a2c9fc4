import { searchSettings } from "../../../../platform/backups/components/claims/search";
import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../../base/fixableError";
import type { PostgresCluster } from "../../../../base/kubernetes/kinds/cloudNativePg";
import { messageOf } from "../../../../base/messageOf";
import { lostClaimsAmong, PartBackups } from "../../../../migrations/operations/restorePlan";
import { claimHolder } from "../../../backups/data/claims/claimHolder";
import { dumpHolder } from "../../../backups/data/claims/dumpHolder";
import { ClaimJobs } from "../../../backups/data/claims/jobs";
import { siteOfClaim } from "../../../backups/data/claims/search";
import type { Backup, Holder, Log } from "../../../backups/data/holder";
import { findHolders, searchesOf } from "../../../backups/data/searches";
import { nearestBackup } from "../../../backups/data/selection";
import { backupText, shortId, timeText, titleOf } from "../../../backups/data/text";
import { confirmedBackups, lastUntil } from "../../../backups/loss/files";
import type { DataContext } from "../../../backups/loss/loss";
import { createIfMissing, type Manifest } from "../../../backups/loss/manifest";
import {
  claimsStep,
  type LostPart,
  partStep,
  RestoreRecord,
  type Waiting,
} from "../../../backups/loss/record";
import { volumeHolder } from "../../../backups/volumes/volumes";
import { LostFilesError } from "../../../backups/volumes/writeFiles";
import { claimsOfCronJob } from "../../../stack/cluster/cronJob";
import { JobGoesOnError } from "../../../stack/cluster/job";
import { nameOf, namespaceOf } from "../../../stack/cluster/objects";
import { waitUntil } from "../../../stack/cluster/waits";
import { createClaim, makeRoomFor } from "../../../backups/recovery/claims";
import { shareOfPart } from "../../../backups/recovery/sharedExport";
import { bucketsOf } from "../../../backups/recovery/stores";
import { offersText, partTitle } from "../../../backups/recovery/text";
import { claimIds } from "./comparison";
import { claimNewPlace } from "./movedShare";
import { restoreObjects } from "./tenantObjects";

interface Source {
  readonly holder: Holder;
  /** Follows a write that has ended. */
  readonly release?: () => Promise<void>;
  /** The lost ones, if other volumes of the holder have survived. */
  readonly volumes?: readonly string[];
}

/** Brings back the data of one namespace, whose pods are held back. Each step can be repeated. */
export class NamespaceRestore {
  readonly #backups: PartBackups<Backup>;
  /** The parts that are written without their damaged files. They stay unfinished, so the next run tries again. */
  readonly #losses = new Map<LostPart, readonly string[]>();

  /** @param inTurn runs the recoveries of databases one at a time: each needs a temporary cluster */
  public constructor(
    private readonly context: DataContext,
    private readonly record: RestoreRecord,
    private readonly waiting: Waiting,
    private readonly log: Log,
    private readonly inTurn: (work: () => Promise<void>) => Promise<void>,
  ) {
    this.#backups = new PartBackups(waiting.isMatched, {
      last: (backups) => lastUntil(backups, record.recovery.at),
      nearest: nearestBackup,
      timeText,
    });
  }

  /** Creates what holds the data, unless the program has. @returns what the owner must know */
  public async createObjects(): Promise<readonly string[]> {
    const { context } = this;
    const { recovery } = this.record;
    const { name, parts } = this.waiting;
    const isPart = ({ object }: Manifest): boolean =>
      namespaceOf(object) === name && parts.some((part) => part.name === nameOf(object));
    const [claims, databases] = [recovery.claims.filter(isPart), recovery.databases.filter(isPart)];
    const namespace = recovery.namespaces.find(({ object }) => nameOf(object) === name);
    if (namespace && claims.length + databases.length > 0)
      await createIfMissing(context, namespace);
    // CloudNativePG creates the claims of a database itself.
    await makeRoomFor(context, recovery, name);
    for (const claim of claims) await createClaim(context, claim, true);
    for (const database of databases)
      if (database.isRecreated) await createIfMissing(context, database);
    if (recovery.objects === undefined || !parts.some(({ kind }) => kind === "objects")) return [];
    this.log("creating its objects …");
    return restoreObjects(context, recovery.objects, name, false, recovery.volumes);
  }

  /** A part that fails does not keep the others back, unless they follow its time. @returns what the owner must know */
  public async run(): Promise<readonly string[]> {
    const { context, record, waiting } = this;
    const notes = await this.createObjects();
    const failures: string[] = [];
    for (const part of waiting.parts.filter((planned) => !record.hasPart(waiting.name, planned))) {
      try {
        const written: string[] = [];
        const ids = await claimIds(context, waiting.name, part);
        for (const source of await this.#sourcesOf(part)) {
          const work = async (): Promise<void> =>
            void written.push(...(await this.#restore(part, source)));
          await (source.holder.isContinuous ? this.inTurn(work) : work());
          await source.release?.();
        }
        if (this.#losses.has(part)) continue;
        if (ids) await record.finish(claimsStep(waiting.name, part), [ids]);
        await record.finish(partStep(waiting.name, part), written);
      } catch (error) {
        if (waiting.isMatched || context.interruption.aborted) throw error;
        failures.push(messageOf(error));
      }
    }
    if (failures.length > 0) throw new Error(failures.join("\n"));
    if (this.#losses.size === 0) return notes;
    const when = waiting.exportsOf?.length ? ", once its shared directories are restored" : "";
    const offer = `Its other data is restored. To start ${waiting.name} without these files${when}: hybrid restore --stack ${context.stack} --skip ${waiting.name}`;
    throw new LostFilesError([...this.#losses.values(), offer].flat().join("\n"));
  }

  /** @returns what the owner must know */
  async #restore(part: LostPart, { holder, volumes }: Source): Promise<readonly string[]> {
    const { log } = this;
    const { survives, isShared } = part;
    const title = part.moved ? partTitle(part) : titleOf(holder);
    const backup = await this.#backupOf(part, holder);
    if (backup === undefined) return [`${title}: had no backup`];
    const another = part.moved
      ? `skip ${holder.owner}: only its former place can get another backup`
      : `choose another from 'hybrid backups ${holder.owner}': hybrid app restore ${holder.owner} --at <id> ${isShared ? `--volume ${part.name ?? ""}` : "--replace --all"}`;
    const lists: string[] = [];
    const explain = (error: unknown): never => {
      if (this.context.interruption.aborted || error instanceof JobGoesOnError) throw error;
      throw new Error(`${messageOf(error)}\nIf this backup is damaged or gone, ${another}`, {
        cause: error,
      });
    };
    for (const volume of volumes ?? [undefined]) {
      const isAfterLoss = !survives && !isShared;
      const step = `saved.${holder.owner}.${holder.kind}`;
      // Nothing of an export is replaced, so its backup needs no verification.
      const isContinued = isShared === true || this.record.has(step);
      const prepared = await holder
        .prepareRestore?.({ backup, volume, log, isAfterLoss, isContinued, salvages: true })
        .catch(explain);
      if (prepared === undefined) throw new Error(`${title}: no command restores it`);
      try {
        if ((survives ?? holder.isContinuous) && !isContinued) {
          const undo = await prepared.save();
          await this.record.finish(step, [
            `${title}: is restored to ${timeText(backup.time)}. For its later data: hybrid app restore ${holder.owner} --only ${holder.kind} --at ${shortId(undo)} --replace`,
          ]);
        }
        const { id, firstId = id } = this.record.recovery;
        await prepared
          .write(!isShared, isShared ? firstId : id)
          .catch((error: unknown) =>
            error instanceof LostFilesError ? lists.push(error.message) : explain(error),
          );
      } finally {
        await prepared.cleanUp?.();
      }
    }
    const advice = `All backups share the data of an unchanged file. For an earlier version, ${another}`;
    if (lists.length > 0) this.#losses.set(part, [...lists, advice]);
    if (holder.isContinuous) return [];
    const later = part.offers?.find((offer) => offer.backup.isIncomplete)?.backup;
    const addition =
      later && !part.moved
        ? `. The incomplete backup ${backupText(later)}, can have later files. To add them: hybrid app restore ${holder.owner} --at ${shortId(later.id)} --only ${holder.name ?? holder.kind}`
        : "";
    const lack = backup.isIncomplete
      ? `. That is incomplete, after a failed run or a repair: 'hybrid backups ${holder.owner}' lists the others`
      : addition;
    return [`${title}: restored from ${shortId(backup.id)} of ${timeText(backup.time)}${lack}`];
  }

  #backupOf(part: LostPart, holder: Holder): Promise<Backup | undefined> {
    return this.#backups.of(part, {
      owner: holder.owner,
      title: titleOf(holder),
      isContinuous: holder.isContinuous === true,
      isNamedBucket: holder.kind === "bucket" && Boolean(holder.name),
      list: () => confirmedBackups(this.context, holder, this.log),
    });
  }

  async #sourcesOf(part: LostPart): Promise<readonly Source[]> {
    const { context, log } = this;
    const { kind, name = "", claims, missingDisk } = part;
    const owner = this.waiting.name;
    if (part.isUndecided) {
      const commands = (part.offers ?? []).map(
        ({ backup }) => `  hybrid restore --stack ${context.stack} --backup ${shortId(backup.id)}`,
      );
      throw new Error([offersText(owner, part), "Fix: choose one:", ...commands].join("\n"));
    }
    const share = missingDisk === undefined ? undefined : shareOfPart(context.settings, part);
    // The former disk may have returned, and is not written.
    if (share && share.filesystem === missingDisk) {
      const node = context.settings.nodes.find((candidate) => candidate.name === share.node);
      throw new FixableError(
        `${partTitle(part)}: has no new disk yet`,
        `connect one, and run 'hybrid node add ${node?.site === "home" ? node.address : "<address>"}'. If the former disk is back, skip ${owner}`,
      );
    }
    if (part.moved) {
      const { claimName, release } = await claimNewPlace(context, owner, part);
      const jobs = await this.#jobs("volumes", part.moved.claim, claimName);
      return [{ holder: claimHolder(jobs, claimName, part.moved.below), release }];
    }
    switch (kind) {
      case "objects":
        return [];
      case "volumes":
        return this.#volumes(claims);
      case "claim":
        return [{ holder: claimHolder(await this.#jobs("volumes", name, name)) }];
      case "dump":
        return [
          { holder: dumpHolder(await this.#jobs("database", name, await this.#primaryOf(name))) },
        ];
      case "bucket": {
        const wanted = { name, at: this.record.recovery.at };
        const holders = await bucketsOf(context.settings)?.holders(context, owner, wanted, log);
        if (holders) return holders.map((holder) => ({ holder }));
        throw new FixableError(`${owner}: has no bucket in the stack file`, "give it one again");
      }
      case "database": {
        const searches = searchesOf(context.settings).filter(
          ({ findsDatabases }) => findsDatabases,
        );
        const { holders, failures } = await findHolders(context, [owner], searches);
        if (holders.length > 0) return holders.map((holder) => ({ holder }));
        if (failures[0] !== undefined) throw new Error(failures[0]);
        throw new FixableError(`${owner}: its database is not deployed`, "hybrid status");
      }
    }
  }

  /** @param planned the claims to write */
  async #volumes(planned?: readonly string[]): Promise<readonly Source[]> {
    const { context } = this;
    const { recovery } = this.record;
    const { name } = this.waiting;
    const template = await context.cluster.find(
      `/apis/batch/v1/namespaces/${name}/cronjobs/restore`,
    );
    if (template === undefined) {
      throw new FixableError(
        `${name}: the program has not created its job 'restore'`,
        "correct the other failures first",
      );
    }
    const all = claimsOfCronJob(template);
    const volumes = planned ?? lostClaimsAmong(all, name, recovery);
    const dropped = volumes.filter((claim) => !all.includes(claim));
    if (dropped.length > 0) {
      throw new FixableError(
        `${name}: the plan restores ${dropped.join(", ")}, but only ${all.join(", ")} can be written`,
        "undo the change of its 'volumes' or 'skipBackup'",
      );
    }
    // A plan that knows none of the claims restores all volumes.
    const isPart = volumes.length > 0 && all.some((claim) => !volumes.includes(claim));
    return [{ holder: volumeHolder(context, name), ...(isPart && { volumes }) }];
  }

  /** Waits for a cluster of CloudNativePG. Its primary has a claim of the same name. */
  async #primaryOf(name: string): Promise<string> {
    const namespace = this.waiting.name;
    let cluster: PostgresCluster | undefined;
    const isUp = async (): Promise<boolean> => {
      cluster = await this.context.cluster.find(
        `/apis/postgresql.cnpg.io/v1/namespaces/${namespace}/clusters/${name}`,
      );
      return isReady(cluster);
    };
    this.log(`waiting for ${name} …`);
    await waitUntil(
      this.context,
      isUp,
      `PostgreSQL ${namespace}/${name}`,
      `kubectl -n ${namespace} describe clusters.postgresql.cnpg.io ${name}`,
    );
    return cluster?.status?.currentPrimary ?? "";
  }

  async #jobs(kind: "volumes" | "database", name: string, claim: string): Promise<ClaimJobs> {
    const { context } = this;
    const namespace = this.waiting.name;
    const path = `/api/v1/namespaces/${namespace}`;
    const site = siteOfClaim(
      await context.cluster.find(`${path}/persistentvolumeclaims/${claim}`),
      searchSettings(context.settings),
    );
    return new ClaimJobs(
      context,
      { kind, namespace, name, site, isBackedUp: true },
      await context.cluster.find(path),
    );
  }
}
