import { FixableError } from "../../../base/fixableError";
import {
  endStep,
  recordName,
  recordNamespace,
  recordPath as path,
} from "../../../config/run/restoreRun";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import type {
  ConfigMap,
  Namespace,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { withAllLists } from "../../../migrations/operations/restorePlan";
import type { Cluster } from "../../stack/cluster/cluster";
import type { Backup, Holder } from "../data/holder";
import type { Loss } from "./loss";
import { apply, type Manifest, patch, restoreManager } from "./manifest";
import type { Store } from "./store";

/** A backup that the owner can choose for a part. */
export interface Offer extends Pick<LostPart, "claims"> {
  readonly role: "last complete" | "newest, incomplete" | "last of an earlier disk";
  readonly backup: Backup;
  /** Only one incomplete backup follows it, so `--yes` takes it. */
  readonly isDefault?: boolean;
}

/** Data of one namespace that returns from a backup. */
export interface LostPart {
  /** `volumes` are those of an application; a `database` is in a store, and returns to the time of the other parts. */
  readonly kind: "objects" | "volumes" | "claim" | "dump" | "bucket" | "database";
  /** Of a claim, a bucket, or the cluster of a dump. */
  readonly name?: string;
  /** Of its backup. */
  readonly time: string;
  /** The one that the owner has confirmed. `PartBackups` chooses for a stored plan that names none. */
  readonly backup?: Backup;
  /** If the newest backup is incomplete, or an earlier disk has one. */
  readonly offers?: readonly Offer[];
  /** Nothing of it is written until one of the `offers` is chosen. */
  readonly isUndecided?: boolean;
  /** If it follows the time of another part: what replaces it, by the id of each offer of that part. */
  readonly variants?: Readonly<Record<string, LostPart | undefined>>;
  /** Of `volumes`: the claims to write. Any other has survived, or is newer than the backup and starts empty. */
  readonly claims?: readonly string[];
  /** Of `volumes`: the stack file lacks the application. Only the preview tells whether `custom/` declares it. */
  readonly isUndeclared?: true;
  /** A claim of the class `shared`, whose share is lost. Files there are neither replaced nor deleted. */
  readonly isShared?: true;
  /** With `isShared`: the result of `placeOf`. */
  readonly place?: string;
  /** With `isShared`: what its backup leaves out, as the result of `skipPatterns`. */
  readonly skips?: string;
  /** With `isShared`: the stack file has no claim with the name of its backup at that place. `name` is then that of a temporary one. */
  readonly moved?: {
    readonly claim: string;
    /** The former place, or else the claim. */
    readonly from: string;
    /** The directory of the backup that is written, or `.`. */
    readonly below: string;
  };
  /** With `isShared`: it is on a machine, and no NFS export. */
  readonly isOnMachine?: true;
  /** With `isShared`: the UUID in the stack file, if no machine has that disk. */
  readonly missingDisk?: string;
  /** Its data has survived, and is saved before it is set back. */
  readonly survives?: true;
}

/** A namespace whose pods wait for data. */
export interface Waiting {
  readonly name: string;
  readonly parts: readonly LostPart[];
  /** The names of the lost stores that it uses. */
  readonly stores: readonly string[];
  /**
   * Its pods mount lost exports, which are the parts with `isShared` of these other namespaces. All of its pods stay held,
   * also without parts of its own, until each such part is written or its namespace is skipped.
   */
  readonly exportsOf?: readonly string[];
  /** Its parts return to one time. */
  readonly isMatched: boolean;
  /** The CronJobs in other namespaces that back it up. */
  readonly jobs: readonly string[];
}

export interface LostStore extends Pick<Store, "name" | "title" | "job"> {
  readonly backup?: Backup | undefined;
  /** The time of its user's files, if it does not return to the `end` of its archive. */
  readonly until?: string;
  readonly end?: Backup;
}

export interface LostClaim extends Manifest {
  /** Its PersistentVolume. */
  readonly volume: string;
  /** The node for which that was created. */
  readonly node: string;
  /** Its controller creates a new one, which copies the data from the other replicas. */
  readonly isReplica: boolean;
}

/** The newest backup of a share. It is among the parts of `waiting` only if its machine or the owner has called the share lost. */
export interface SavedExport {
  /** The one whose claim has the backup. */
  readonly namespace: string;
  readonly part: LostPart;
  /** The `placeOf` of the share to which it is written. */
  readonly share?: string;
  /** The media libraries in that share, which the backup lacks. */
  readonly libraries?: readonly string[];
  /** Only the owner can tell whether the backup belongs at this place. */
  readonly isAmbiguous?: boolean;
  /** The namespaces that mount the export. */
  readonly users: readonly string[];
  /** What a new cluster lacks of a claim from Git or Helm. Its class has no StorageClass, and must stay. */
  readonly creates: Pick<Recovery, "namespaces" | "claims">;
}

/** A claim with disks of its name, between which the owner has not chosen. It is neither lost nor bound. */
export interface UndecidedDisk {
  /** These three are as they were before the loss. The next plan needs them. */
  readonly claim: PersistentVolumeClaim;
  readonly namespace?: Namespace | undefined;
  /** The cluster of CloudNativePG that has the claim. */
  readonly database?: PostgresCluster | undefined;
  /** Lists the disks. */
  readonly cause: string;
}

/** What a run leaves for a later one: it neither starts nor gets a backup, also with `--skip`. */
export interface Hold {
  readonly cause: string;
  readonly fix: string;
  /** Namespaces and stores. */
  readonly names: readonly string[];
  /** As `<namespace>/<name>`. */
  readonly claims: readonly string[];
  /** The silent node that is the cause. */
  readonly node?: string;
  /** That node has yet to join the new cluster, so the restore cannot end without it. */
  readonly isUnjoined?: boolean;
}

/** What a restore brings back. It has no secret. */
export interface Recovery extends Pick<Loss, "isNewCluster" | "at" | "volumes"> {
  readonly id: string;
  /** The unfinished recovery whose remaining parts it has. */
  readonly continues?: string;
  /** After further losses, the `id` of the first plan. The NFS export can still have its half-written files. */
  readonly firstId?: string | undefined;
  /** The nodes that keep running, and get a new `dataDisk`. They are cordoned until it is mounted. */
  readonly newDataDisks?: readonly string[];
  /** By application, the image that was deployed at the loss. */
  readonly images?: Readonly<Record<string, string>>;
  /** The name of the backup of objects. */
  readonly objects?: string | undefined;
  readonly stores: readonly LostStore[];
  readonly waiting: readonly Waiting[];
  readonly namespaces: readonly Manifest[];
  readonly claims: readonly LostClaim[];
  /** The clusters of CloudNativePG that have lost every disk. Only `isRecreated` ones have no other creator. */
  readonly databases: readonly (Manifest & { readonly isRecreated: boolean })[];
  /** The claims of CloudNativePG whose disks have survived. */
  readonly adopted: readonly Manifest[];
  /** The claims whose disks at Hetzner have survived them. They need room, whoever creates them. */
  readonly rebound?: readonly Manifest[];
  /** What starts empty, each with the reason. */
  readonly withoutBackup: readonly string[];
  /** What has a backup and is not restored, each with the reason. */
  readonly leftOut: readonly string[];
  /** The namespaces of which a volume or a bucket has survived. */
  readonly withSurvivors: readonly string[];
  /** Where a database and its files are of different times, and how later rows are restored. */
  readonly databaseNotes?: readonly string[];
  readonly savedExports?: readonly SavedExport[];
  /** The `placeOf` of each share that counts as lost. Its applications may start without what has no backup. */
  readonly lostShares?: readonly string[];
  readonly undecidedDisks?: readonly UndecidedDisk[];
  /** The paths of the claims that have opted in to backups. `keepOptIns` marks them again after the last deployment. */
  readonly optedIn: readonly string[];
}

/** The start of the steps whose text is data for the comparison, and no note. */
const seen = "seen.";

/** `store.<name>`, `part.<namespace>.…`, `data.<namespace>` and `routes.<namespace>` stand beside these. */
export const steps = {
  claims: "claims",
  flux: "flux",
  differing: `${seen}differing`,
  held: `${seen}held`,
  end: endStep,
} as const;
export const storeStep = (name: string): string => `store.${name}`;
export const dataStep = (namespace: string): string => `data.${namespace}`;

/** A holder and the part that it restores have the same step. */
export function partStep(
  namespace: string,
  { kind, name }: Pick<Holder, "kind" | "name"> | LostPart,
): string {
  const ofHolder = { claim: "volumes", dump: "database" }[kind as string] ?? kind;
  return ["part", namespace, ofHolder, ...(name ? [name] : [])].join(".");
}

/** Has the UIDs of the claims to which a part was written. */
export const claimsStep = (namespace: string, part: LostPart): string =>
  seen + partStep(namespace, part);

/** The ids of the backups that are chosen for good. */
const choicesOf = ({ waiting }: Recovery): readonly string[] =>
  waiting
    .flatMap(({ parts }) => parts)
    .filter(({ offers, isUndecided, variants }) => offers && !isUndecided && !variants)
    .flatMap(({ backup }) => backup?.id ?? []);

/** A recovery and its finished steps. It stays in the cluster, so that no later run writes a backup over newer data. */
export class RestoreRecord {
  private constructor(
    private readonly cluster: Cluster,
    public readonly recovery: Recovery,
    /** By step, what the owner is told at the end. */
    private readonly done: Map<string, string>,
  ) {}

  public static async read(cluster: Cluster): Promise<RestoreRecord | undefined> {
    const record: ConfigMap | undefined = await cluster.find(path);
    const { recovery, ...done } = record?.data ?? {};
    if (recovery === undefined) return undefined;
    return new RestoreRecord(
      cluster,
      withAllLists(JSON.parse(recovery) as Recovery),
      new Map(Object.entries(done)),
    );
  }

  /** Replaces the record of an earlier restore. */
  public static async create(cluster: Cluster, recovery: Recovery): Promise<RestoreRecord> {
    const metadata = { name: recordName, namespace: recordNamespace };
    const object = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: { recovery: JSON.stringify(recovery) },
    };
    await cluster.remove(path);
    await apply({ cluster }, { path, manager: restoreManager, object });
    return new RestoreRecord(cluster, recovery, new Map());
  }

  public get stores(): readonly LostStore[] {
    return this.recovery.stores.filter(({ name }) => !this.has(storeStep(name)));
  }

  public get waiting(): readonly Waiting[] {
    return this.recovery.waiting.filter(({ name }) => !this.has(dataStep(name)));
  }

  /** The claims that lack their surviving disks, as `<namespace>/<name>`. */
  public get differing(): readonly string[] {
    return this.textOf(steps.differing).split("\n").filter(Boolean);
  }

  /** The `names` and the `claims` of the holds of the last run. */
  public get held(): readonly string[] {
    return this.textOf(steps.held).split("\n").filter(Boolean);
  }

  public get isDataBack(): boolean {
    return [this.stores, this.waiting, this.differing, this.held].every(
      ({ length }) => length === 0,
    );
  }

  public get notes(): readonly string[] {
    return [...this.done]
      .flatMap(([step, text]) => (step.startsWith(seen) ? [] : text.split("\n")))
      .filter(Boolean);
  }

  public textOf(step: string): string {
    return this.done.get(step) ?? "";
  }

  public has(step: string): boolean {
    return this.done.has(step);
  }

  /** The holder of an owner's only bucket has no name. */
  public hasPart(namespace: string, part: LostPart): boolean {
    const isOnlyBucket =
      part.kind === "bucket" && this.has(partStep(namespace, { kind: "bucket" }));
    return isOnlyBucket || this.has(partStep(namespace, part));
  }

  /** @param recovery its own, for which the owner may have chosen backups since */
  public async withChoices(recovery: Recovery): Promise<RestoreRecord> {
    if (choicesOf(this.recovery).some((id) => !choicesOf(recovery).includes(id)))
      throw new FixableError(
        "another run of this restore has chosen a backup that this plan lacks",
        "add --plan-again, and omit --backup",
      );
    if (!this.waiting.some(({ parts }) => parts.some((part) => part.isUndecided))) return this;
    await patch({ cluster: this.cluster }, path, { data: { recovery: JSON.stringify(recovery) } });
    return new RestoreRecord(this.cluster, recovery, this.done);
  }

  /** Learns the steps that another command has finished. */
  public async refresh(): Promise<void> {
    for (const [step, text] of (await RestoreRecord.read(this.cluster))?.done ?? [])
      this.done.set(step, text);
  }

  public async reopen(...some: readonly string[]): Promise<void> {
    const data = Object.fromEntries(some.map((step) => [step, null]));
    await patch({ cluster: this.cluster }, path, { data });
    for (const step of some) this.done.delete(step);
  }

  public async finish(step: string, notes: readonly string[] = []): Promise<void> {
    await patch({ cluster: this.cluster }, path, { data: { [step]: notes.join("\n") } });
    this.done.set(step, notes.join("\n"));
  }
}

export async function unfinishedRecovery(cluster: Cluster): Promise<Recovery | undefined> {
  const record = await RestoreRecord.read(cluster);
  return record?.has(steps.end) === false ? record.recovery : undefined;
}
