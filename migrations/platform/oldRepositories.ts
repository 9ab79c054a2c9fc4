import { FixableError } from "../../base/fixableError";
import { type Json, type JsonObject, objectsAt, textAt } from "../../base/json";
import { secretVariable } from "../../base/kubernetes/secretVariable";
import { messageOf } from "../../base/messageOf";
import { notOursCodes } from "../../platform/backups/model/server";
import type { BucketSettings } from "../../config/sections/bucket";

/*
 * The restic repositories of 0.2.0 and 0.3.0. Each is at `<prefix>/<application>`, and has only that application's
 * volumes. All share one password, so only the owner's machine and jobs beside the backup server read them. A restore
 * first copies its snapshot into today's repository. No backup is added to an old repository. The maintenance
 * opens it with `oldRepositoryFunctions`, and expires its snapshots as `untaggedSnapshots.ts` states.
 */

/** Only a written `hybrid:appBackups` can have them. */
const hasOldRepositories = ({ isFilled }: BucketSettings): boolean => isFilled !== true;

/** The folder with the old repositories, below the prefix. Undefined if the bucket can have none. */
export const oldRepositoriesFolder = (bucket: BucketSettings): string | undefined =>
  hasOldRepositories(bucket) ? "" : undefined;

/** The folder of an application's old repository, below the prefix. */
export const oldRepositoryOf = (app: string): string => app;

const passwordKey = "old-password";
const passwordVariable = "OLD_PASSWORD";

/** For the Secret beside the backup servers. */
export const oldPasswordData = <Password>(
  bucket: BucketSettings,
  password: Password,
): Readonly<Record<string, Password>> =>
  hasOldRepositories(bucket) ? { [passwordKey]: password } : {};

/** For the pod of the maintenance. @param secret the name of the Secret with `oldPasswordData` */
export const oldPasswordVariables = (
  bucket: BucketSettings,
  secret: string,
): readonly ReturnType<typeof secretVariable>[] =>
  hasOldRepositories(bucket)
    ? [secretVariable(passwordVariable, { name: secret, key: passwordKey })]
    : [];

/**
 * The password in a decrypted state. The deployed Secret also has a password of the owner's own code. `hybrid destroy`
 * leaves only the generated one.
 *
 * @param deployed the value of a key in the Secret with `oldPasswordData`
 */
export function oldPasswordIn(
  resources: readonly { readonly type: string; readonly urn: string; readonly outputs: Json }[],
  deployed: (key: string) => string | undefined,
): string {
  const generated = resources.find(
    ({ type, urn }) => type.startsWith("random:") && urn.endsWith("-app-backups"),
  );
  return deployed(passwordKey) ?? textAt(generated?.outputs, "result");
}

/** Shell functions for the start of each script beside the backup server. They call its `use` and `names_in`. */
export const oldRepositoryFunctions = {
  use: `use_old_repository() { use "$1" "$${passwordVariable}"; }`,
  names: `old_repositories() { [ -z "\${${passwordVariable}:-}" ] || names_in "$FOLDER"; }`,
} as const;

/** Prints a line `{repository, old, snapshots}` or `{repository, old, error}` for each old repository. */
export const listOldScript = (besideServer: string): string => `${besideServer}
names=$(old_repositories)
for name in $names; do
  use_old_repository "$name"
  code=0
  { open_repository && restic snapshots --no-lock --no-cache --json >snapshots.json; } 2>errors || code=$?
  report_bucket >>errors
  rm -f unreadable
  case $code in
    0) jq -c --arg repository "$name" '{$repository, old: true, snapshots: .}' snapshots.json ;;
    ${notOursCodes}) ;;
    *) tail -n 1 errors | jq -cR --arg repository "$name" '{$repository, old: true, error: ((fromjson? | .message) // .)}' ;;
  esac
done
`;

/** Copies SNAPSHOT, a whole id, from the old repository of REPOSITORY into its own. Prints the id of the copy. */
export const fetchOldScript = (besideServer: string): string => `${besideServer}
use_old_repository "$REPOSITORY"
origin=$(restic cat snapshot --no-lock "$SNAPSHOT" | jq -r '.original // env.SNAPSHOT')
export RESTIC_FROM_REPOSITORY="$RESTIC_REPOSITORY" RESTIC_FROM_PASSWORD="$RESTIC_PASSWORD"
use_repository "$REPOSITORY"
open_repository || { [ $? = 10 ] && restic init --quiet --copy-chunker-params; }
restic unlock
restic copy --retry-lock 2h "$SNAPSHOT"
restic snapshots --no-lock --json | jq -er --arg origin "$origin" 'map(select(.original == $origin)) | last.id'
`;

/**
 * A list writes nothing, so a backup records that it still needs its copy. The plans of unfinished restores store this
 * member. Only this file sets and reads it.
 */
export interface OldRepositoryMark {
  readonly isOld?: boolean;
}

interface Listed extends OldRepositoryMark {
  readonly id: string;
  readonly originalId?: string;
}

/** The id that a snapshot shares with its copies. */
const originOf = ({ id, originalId = "" }: Listed): string => originalId || id;

const hasCopy = (old: Listed, own: readonly Listed[]): boolean =>
  own.some((backup) => originOf(backup) === originOf(old));

const marked = <Backup extends Listed>(old: Backup): Backup => ({ ...old, isOld: true });

/**
 * For the plan of a restore: the snapshots of a repository, and those of the old one that have no copy in it.
 *
 * @param volumesHost the host name of today's snapshots of an application's volumes
 */
export async function withOldSnapshots<
  Snapshot extends { readonly backup: Listed; readonly host: string },
>(
  own: readonly Snapshot[],
  readOld: () => Promise<readonly Snapshot[]>,
  volumesHost: string,
): Promise<readonly Snapshot[]> {
  const old = await readOld().catch((error: unknown) => {
    // The failure holds back no restore of a newer backup.
    if (own.some(({ host, backup }) => host === volumesHost && !backup.originalId)) return [];
    throw error;
  });
  const ownBackups = own.map(({ backup }) => backup);
  return [
    ...own,
    ...old
      .filter(({ backup }) => !hasCopy(backup, ownBackups))
      .map((snapshot) => ({ ...snapshot, backup: marked(snapshot.backup), host: volumesHost })),
  ];
}

export interface ServerStep {
  readonly title: string;
  readonly fix: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Matches the lines of its log that are returned. */
  readonly results: RegExp;
}

/** The Jobs beside the backup server, for one application. */
export interface ServerJobs {
  readonly app: string;
  readonly log: (line: string) => void;
  readonly interruption: AbortSignal;
  /** Runs `listOldScript`, if the pod of the maintenance has this variable and the user may. Otherwise it returns no line. */
  readonly list: (step: ServerStep, variable: string) => Promise<readonly string[]>;
  /** Runs `fetchOldScript`. */
  readonly fetch: (step: ServerStep) => Promise<readonly string[]>;
}

const fix =
  "check the bucket of hybrid:appBackups, hybrid:backupAccessKeyId and hybrid:backupSecretKey";

async function listOld(jobs: ServerJobs): Promise<readonly JsonObject[]> {
  const step = {
    title: "listing the backups of earlier releases",
    fix,
    results: /^\{"repository"/,
  };
  const [line = "{}"] = await jobs.list(step, passwordVariable);
  const listed = JSON.parse(line) as Json;
  const error = textAt(listed, "error");
  if (error === "") return objectsAt(listed, "snapshots");
  throw new FixableError(`the backups of earlier releases are not readable: ${error}`, fix);
}

/**
 * In a running cluster: the backups of an application, and those of its old repository that have no copy yet.
 *
 * @param backupOf converts restic's JSON of a snapshot
 */
export async function withOldBackups<Backup extends Listed>(
  jobs: ServerJobs,
  listOwn: () => Promise<readonly Backup[]>,
  backupOf: (snapshot: JsonObject) => Backup,
): Promise<readonly Backup[]> {
  // Not `all`: each must have deleted its Job before an error ends the command.
  const [own, old] = await Promise.allSettled([listOwn(), listOld(jobs)]);
  if (own.status === "rejected") throw own.reason;
  if (old.status === "rejected") {
    // The failure holds back no restore of a newer backup.
    if (own.value.length === 0 || jobs.interruption.aborted) throw old.reason;
    jobs.log(`  ${messageOf(old.reason)}`);
    return own.value;
  }
  const uncopied = old.value.map(backupOf).filter((backup) => !hasCopy(backup, own.value));
  return [...own.value, ...uncopied.map(marked)];
}

/** The id of a backup in today's repository of its application. One of the old repository is first copied there. */
export async function idInOwnRepository(jobs: ServerJobs, { id, isOld }: Listed): Promise<string> {
  if (!isOld) return id;
  const [copy = ""] = await jobs.fetch({
    title: "copying the backup of an earlier release",
    fix: `choose another --at from 'hybrid app backups ${jobs.app}', or ${fix}`,
    variables: { SNAPSHOT: id },
    results: /^[0-9a-f]{64}$/,
  });
  return copy;
}
