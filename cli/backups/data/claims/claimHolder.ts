import { verifyScript } from "../../../../platform/apps/components/backupScripts";
import {
  type ClaimAccess,
  claimPod,
  nobody,
} from "../../../../platform/backups/components/claims/pods";
import {
  claimBackupScript,
  claimPath,
  listGroupsScript,
} from "../../../../platform/backups/components/claims/podScripts";
import { FixableError } from "../../../../base/fixableError";
import { savedDirectoryMark } from "../../../../platform/backups/model/claimBackups";
import { type JsonObject, mergeJson, objectAt } from "../../../../base/json";
import type { PersistentVolumeClaim, Pod } from "../../../../base/kubernetes/kinds/builtIn";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { runStep } from "../../../stack/cluster/job";
import type { JobStep } from "../../../stack/cluster/jobStep";
import {
  eitherSkips,
  skipAnnotation,
  skipPatternsIn,
} from "../../../../platform/backups/model/skipPatterns";
import { volumeClassOf } from "../../../../config/model/storage/volumeClasses";
import {
  annotationOf,
  claimNamesOf,
  phaseOf,
  storageClassOf,
} from "../../../stack/cluster/objects";
import { bucketFix } from "../../volumes/snapshots";
import { compareFiles, filesFix, testClaim, writeFix, writeVariables } from "../../volumes/volumes";
import { writeFiles } from "../../volumes/writeFiles";
import type { Backup, Holder, Log, PreparedRestore, RestoreRequest } from "../holder";
import { scratchNeeds } from "../scratchVolume";
import { regularOf } from "../selection";
import { anotherBackup, listSeries, saveForUndo, type TaggedBackup } from "../series";
import type { ClaimJobs } from "./jobs";

const valueIn = (tags: readonly string[], key: string): string | undefined =>
  tags.find((tag) => tag.startsWith(`${key}=`))?.slice(key.length + 1);

/** A tenant can write any tag. */
const idsIn = (tags: readonly string[], key: string): readonly number[] =>
  (valueIn(tags, key) ?? "")
    .split(":")
    .filter((id) => /^\d{1,10}$/.test(id))
    .map(Number);

/**
 * The user that has read the files writes them too.
 *
 * @param isNew the volume is empty, and only root could write to it without `fsGroup`
 * @param fileGroups the groups of the files in the backup
 */
export function writerOf(
  tags: readonly string[],
  isRestricted: boolean,
  isNew: boolean,
  fileGroups: readonly number[] = [],
) {
  const [recorded = nobody] = idsIn(tags, "user");
  if (recorded === 0 && !isRestricted) return { isRoot: true, securityContext: {} };
  const [group = nobody] = idsIn(tags, "group");
  const [fsGroup = isNew ? group : undefined] = idsIn(tags, "fsGroup");
  const securityContext = {
    runAsUser: recorded || nobody,
    runAsGroup: group,
    supplementalGroups: [...new Set([...idsIn(tags, "groups"), ...fileGroups])],
    ...(fsGroup !== undefined && { fsGroup, fsGroupChangePolicy: "OnRootMismatch" }),
  };
  return { isRoot: false, securityContext };
}

/** The volume can be on a node with taints. */
async function tolerationsOf(jobs: ClaimJobs, log: Log): Promise<readonly JsonObject[]> {
  const mountsIt = (pod: Pod): boolean => claimNamesOf(pod).includes(jobs.found.name);
  return (await jobs.app(log).pods()).find(mountsIt)?.spec?.tolerations ?? [];
}

/**
 * A claim that no application declares.
 *
 * @param written the claim that a restore writes
 * @param below the directory of the backup that a restore with `salvages` writes
 */
export function claimHolder(jobs: ClaimJobs, written = jobs.found.name, below = "."): Holder {
  const { found, context } = jobs;
  const { namespace, name } = found;
  const unmounted = jobs.template(claimPod(found, { isRoot: false, mount: "none" }));
  const homeClass = volumeClassOf(context.settings, "home");
  let listed: readonly TaggedBackup[] | undefined;

  const list = async (log: Log): Promise<readonly TaggedBackup[]> => {
    await jobs.ensureLogin(log);
    listed = await listSeries(jobs.app(log), { template: unmounted }, "claim", claimPath(name));
    return listed;
  };

  /** The tags of the newest backup: the pods may have got another user since an older one. */
  const newestTags = async (log: Log): Promise<readonly string[]> => {
    const all = listed ?? (await list(log));
    const { tags = [] } = regularOf(all).at(-1) ?? all.at(-1) ?? {};
    // The backup of a dying or a new disk finds no file that tells the user.
    const withUser = regularOf(all).findLast((backup) => valueIn(backup.tags, "user"))?.tags ?? [];
    return [...new Set([...tags, ...withUser.filter((tag) => /^(user|group)=/.test(tag))])];
  };

  const writable = async (
    log: Log,
    isNew: boolean,
    access: Pick<ClaimAccess, "claimName" | "directory"> & { readonly groups?: readonly number[] },
  ) => {
    const { isRoot, securityContext } = writerOf(
      await newestTags(log),
      jobs.isRestricted,
      isNew,
      access.groups,
    );
    const pod = claimPod(found, { ...access, isRoot, mount: "write" });
    return jobs.template(pod, { securityContext, tolerations: await tolerationsOf(jobs, log) });
  };

  async function existingClaim(log: Log): Promise<PersistentVolumeClaim> {
    const path = jobs.app(log).path("core", `persistentvolumeclaims/${written}`);
    const claim = await context.cluster.find(path);
    if (claim !== undefined) return claim;
    const size = /^[\w.]+$/.exec(valueIn(await newestTags(log), "size") ?? "")?.[0];
    throw new FixableError(
      `${namespace}: the claim ${name} does not exist`,
      `create it again${size ? `, with ${size}` : ""}`,
    );
  }

  async function prepareRestore({
    backup,
    log,
    isAfterLoss = false,
    isContinued,
    salvages,
  }: RestoreRequest): Promise<PreparedRestore> {
    const app = jobs.app(log);
    const claim = await existingClaim(log);
    const isNew = phaseOf(claim) !== "Bound" || isAfterLoss;
    const directory = annotationOf(claim, savedDirectoryMark) || ".";
    const verifies = !isNew && !isContinued;
    const saved = (listed ?? (await list(log))).find(({ id }) => id === backup.id);
    const skips = below === "." ? skipPatternsIn(saved?.tags ?? []) : "";
    // What that backup or today's leaves out is neither replaced nor saved for the undo.
    const untouched = eitherSkips(skips, annotationOf(claim, skipAnnotation));
    const ofUntouched = untouched === "" ? {} : { SKIPS: untouched };
    const variables = {
      SNAPSHOT: backup.id,
      REQUIRED: "1",
      ...(skips !== "" && { SKIPS: skips }),
      ...(below !== "." && { BELOW: below }),
    };
    const { isRoot, securityContext } = writerOf(await newestTags(log), jobs.isRestricted, false);
    const isExclusive = (claim.spec?.accessModes ?? []).includes("ReadWriteOncePod");
    // For `fsGroup`, the kubelet would change the files.
    const reader = jobs.template(claimPod(found, { isRoot, directory }), {
      securityContext: objectAt(
        mergeJson(securityContext, { fsGroup: null, fsGroupChangePolicy: null }),
      ),
      tolerations: await tolerationsOf(jobs, log),
    });
    const lines =
      isRoot && !verifies
        ? []
        : await runStep(app, {
            template: verifies && !isExclusive ? reader : unmounted,
            variables: { ...variables, CLAIMS: verifies ? name : "" },
            title: `${verifies ? "verifying" : "looking at"} the backup of ${name}`,
            script: `${verifyScript}\n${listGroupsScript}`,
            fix: anotherBackup(namespace),
            results: /^group \d{1,9}$/,
            givesUp: true,
            kind: "verification",
            sizeBytes: backup.sizeBytes,
          });
    const groups = lines.map((line) => Number(line.split(" ")[1]));
    const template = await writable(log, isNew, { groups, directory, claimName: written });
    const target = { template, variables, givesUp: true } as const;
    const tags = (await newestTags(log)).filter((tag) => /^\w+=[\w.:-]+$/.test(tag));
    const replacing = { ...variables, ...ofUntouched };
    return {
      compare: () => compareFiles(app, { ...target, variables: replacing }, name),
      save: () =>
        saveForUndo(app, "claim", {
          ...target,
          variables: { TAGS: tags.join(","), ...ofUntouched },
          title: `saving the current files of ${name}`,
          script: claimBackupScript,
          fix: bucketFix,
        }),
      write: async (replaces, restoreId) => {
        if (replaces && untouched !== skips)
          log(
            `${name}: what today's backups leave out, such as a media library, stays as it is. Without --replace, the command adds its missing files`,
          );
        const step: JobStep = {
          ...target,
          kind: "write",
          targets: [name],
          restoreId,
          variables: {
            ...(replaces ? replacing : variables),
            ...writeVariables(replaces, restoreId, isAfterLoss),
          },
          title: `restoring ${name}`,
          fix: `${writeFix} enlarge the claim${isAfterLoss ? `${filesFix(namespace, backup)} --volume ${name}` : ""}`,
        };
        await writeFiles(app, step, salvages);
      },
    };
  }

  async function test(backup: Backup, log: Log): Promise<void> {
    await existingClaim(log);
    const stepFor = async (claimName: string) => ({
      template: await writable(log, true, { claimName }),
      fix: anotherBackup(namespace),
    });
    await testClaim(jobs.app(log), name, backup, stepFor, homeClass);
  }

  return {
    owner: namespace,
    kind: "volumes",
    name,
    users: { namespace, claims: [name] },
    list,
    reader: unmounted,
    backUp: (log) => jobs.backUp(log),
    test,
    testNeeds: async ({ id, sizeBytes }, log) => {
      const isShare = storageClassOf(await existingClaim(log)) === sharedStorageClass;
      const read = (): Promise<unknown> =>
        runStep(jobs.app(log), {
          template: unmounted,
          variables: { SNAPSHOT: id, REQUIRED: "1", CLAIMS: name },
          title: `reading the backup of ${name}`,
          script: verifyScript,
          fix: anotherBackup(namespace),
          givesUp: true,
          kind: "verification",
          sizeBytes,
        });
      return {
        ...(await scratchNeeds(jobs.app(log), { like: name, sizeBytes, homeClass })),
        ...(isShare && { read }),
      };
    },
    prepareRestore,
  };
}
