import {
  compareScript,
  testScript,
  verifyScript,
} from "../../../platform/apps/components/backupScripts";
import { saveScript } from "../../../platform/backups/components/snapshotScripts";
import { FixableError } from "../../../base/fixableError";
import { volumeName } from "../../../platform/apps/model/names";
import { mergeJson, objectAt } from "../../../base/json";
import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";
import { idInOwnRepository } from "../../../migrations/platform/oldRepositories";
import { printable } from "../../base/terminal/printable";
import { Application, type ClusterWork } from "../../stack/cluster/application";
import { claimsOfCronJob, isVolumeBackup, podOfCronJob } from "../../stack/cluster/cronJob";
import { runStep } from "../../stack/cluster/job";
import type { JobOptions, JobStep } from "../../stack/cluster/jobStep";
import { namespaceOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import type {
  Backup,
  Holder,
  HolderSearch,
  Log,
  PreparedRestore,
  RestoreRequest,
  TestNeeds,
} from "../data/holder";
import { scratchNeeds, withScratchVolume } from "../data/scratchVolume";
import { shortId } from "../data/text";
import { refuseUnfinishedJob } from "../data/unfinishedJob";
import { migrationJobs } from "../server/migrationJobs";
import { bucketFix, listSnapshots, saveSnapshot } from "./snapshots";
import { writeFiles } from "./writeFiles";

/* The volumes of an application. Its CronJobs `backup` and `restore` are the templates of all Jobs. */

type Target = Pick<JobOptions, "template" | "claims" | "variables">;

export async function backUpVolumes(app: Application): Promise<void> {
  await runStep(app, {
    title: "backing up the volumes",
    fix: bucketFix,
    template: await app.cronJob("backup"),
    kind: "backup",
    givesUp: true,
  });
}

function selectClaims(all: readonly string[], volume = ""): readonly string[] {
  if (volume === "") return all;
  if (all.includes(volumeName(volume))) return [volumeName(volume)];
  throw new FixableError(
    `--volume: expected a volume with a backup, got '${volume}'`,
    `choose from ${all.join(", ")}`,
  );
}

const differenceLine = /^(differs|updated|deleted) /;

/** Describes the results of `compareScript`. */
const differencesIn = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => !line.startsWith("differs 0 "))
    .map((line) =>
      printable(line)
        .replace(/^differs (\d+) (.*)/, "  volume $2, files that differ from the backup: $1")
        .replace(/^updated +(.*) with size .*/, "    changed  $1")
        .replace(/^deleted +(\/volumes\/[^/]+)?/, "    new      "),
    );

/** @param what such as `the volumes` @returns lines about the files that differ from the backup */
export const compareFiles = async (app: Application, target: Target, what: string) =>
  differencesIn(
    await runStep(app, {
      ...target,
      title: `comparing ${what} with the backup`,
      script: compareScript,
      fix: "--replace saves the current files and replaces them without a comparison",
      results: differenceLine,
    }),
  );

/** Restores a claim into a scratch volume, and compares the result with the backup. */
export const testClaim = (
  app: Application,
  claim: string,
  { id, sizeBytes }: Backup,
  stepFor: (scratch: string) => Promise<Pick<JobOptions, "template" | "claims" | "fix">>,
  homeClass?: string,
): Promise<void> =>
  withScratchVolume(app, { like: claim, sizeBytes, homeClass }, async (scratch) => {
    const lines = await runStep(app, {
      ...(await stepFor(scratch)),
      variables: { SNAPSHOT: id, OVERWRITE: "always", REQUIRED: "1" },
      title: `restoring ${claim} into a scratch volume`,
      script: testScript,
      results: differenceLine,
      givesUp: true,
    });
    if (lines.join() === `differs 0 ${claim}`) return;
    const title = `${app.name}: the restored files differ from the backup`;
    throw new Error([title, ...differencesIn(lines)].join("\n"));
  });

/** @returns the id of the snapshot */
const save = (app: Application, target: Target): Promise<string> =>
  saveSnapshot(app, {
    ...target,
    title: "saving the current files",
    script: saveScript,
    fix: bucketFix,
  });

/** Saves one volume of a stopped application. @returns the id of the snapshot; undefined if it has no backups */
export async function saveVolume(app: Application, claim: string): Promise<string | undefined> {
  if ((await appsWithBackups(app, app.name)).length === 0) return undefined;
  const template = await app.cronJob("restore");
  if (!claimsOfCronJob(template).includes(claim)) return undefined;
  return save(app, { template, claims: [claim] });
}

/** The id by which the Jobs of the application read a backup. */
export const readableId = (app: Application, backup: Backup): Promise<string> =>
  idInOwnRepository(migrationJobs(app), backup);

/** For `restoreScript`. */
export const writeVariables = (replaces: boolean, restoreId = "", isAfterLoss = false) => ({
  OVERWRITE: replaces ? "always" : "never",
  RESTORE: restoreId,
  ...(isAfterLoss && { ONLY_EMPTY: "1", REQUIRED: "1" }),
});

export const writeFix =
  "correct the cause in the log. 'hybrid doctor' checks the bucket. If no space is left,";

/** Follows another fix, for a volume that should have been empty. */
export const filesFix = (owner: string, { id }: Backup): string =>
  `. If it has other files, this saves them, and asks before it replaces them: hybrid app restore ${owner} --at ${shortId(id)}`;

async function prepareRestore(
  app: Application,
  { backup, volume, isAfterLoss, isContinued, salvages }: RestoreRequest,
): Promise<PreparedRestore> {
  const template = await app.cronJob("restore");
  const claims = selectClaims(claimsOfCronJob(template), volume);
  const variables = { SNAPSHOT: await readableId(app, backup), CLAIMS: claims.join(" ") };
  const target = { template, claims, variables, ...(isAfterLoss && { givesUp: true as const }) };
  if (!isAfterLoss && !isContinued)
    await runStep(app, {
      ...target,
      kind: "verification",
      givesUp: true,
      sizeBytes: backup.sizeBytes,
      title: "verifying the backup",
      script: verifyScript,
      fix: `if a download has failed, check the bucket; otherwise choose another --at from 'hybrid app backups ${app.name}', or one volume with --volume <path>`,
    });
  return {
    compare: () => compareFiles(app, target, "the volumes"),
    save: () => save(app, target),
    write: async (replaces, restoreId) => {
      const step: JobStep = {
        ...target,
        title: "restoring the volumes",
        kind: "write",
        targets: claims,
        restoreId,
        givesUp: true,
        variables: { ...variables, ...writeVariables(replaces, restoreId, isAfterLoss) },
        fix: `${writeFix} enlarge the volume in the stack file${isAfterLoss ? filesFix(app.name, backup) : ""}`,
      };
      await writeFiles(app, step, salvages);
    },
  };
}

/** The template with another claim in place of each of its own. */
function withClaim(template: CronJob, claimName: string): CronJob {
  const volumes = (podOfCronJob(template).spec?.volumes ?? []).map((volume) =>
    volume.persistentVolumeClaim === undefined
      ? volume
      : { ...volume, persistentVolumeClaim: { claimName } },
  );
  const jobTemplate = { spec: { template: { spec: { volumes } } } };
  return objectAt(mergeJson(template, { spec: { jobTemplate } }));
}

/** Restores one volume at a time, and compares the result with the backup. */
async function test(app: Application, backup: Backup): Promise<void> {
  const template = await app.cronJob("restore");
  const id = await readableId(app, backup);
  const fix = `if the volume is newer than the backup, run 'hybrid backup ${app.name}'; if the backup is damaged, 'hybrid app backup ${app.name} --repair'; otherwise ${bucketFix}`;
  for (const claim of claimsOfCronJob(template)) {
    await testClaim(app, claim, { ...backup, id }, (scratch) =>
      Promise.resolve({ template: withClaim(template, scratch), claims: [claim], fix }),
    );
  }
}

export function volumeHolder(context: ClusterWork, name: string): Holder {
  const app = (log: Log): Application => new Application(context, name, log);
  return {
    owner: name,
    kind: "volumes",
    list: (log) => listSnapshots(app(log)),
    backUp: async (log) => {
      await refuseUnfinishedJob(app(log));
      await backUpVolumes(app(log));
    },
    prepareRestore: (request) => prepareRestore(app(request.log), request),
  };
}

/** The applications whose volumes have a backup, also those in TypeScript. */
export async function appsWithBackups(
  { cluster }: Pick<StackContext, "cluster">,
  owner?: string,
): Promise<readonly string[]> {
  if (owner === undefined) {
    const query = { fieldSelector: "metadata.name=backup" };
    const cronJobs = await cluster.list("/apis/batch/v1/cronjobs", query);
    return cronJobs.filter(isVolumeBackup).map(namespaceOf);
  }
  const path = `/apis/batch/v1/namespaces/${encodeURIComponent(owner)}/cronjobs/backup`;
  return isVolumeBackup(await cluster.find(path)) ? [owner] : [];
}

export const appVolumes: HolderSearch = {
  what: "volumes of applications",
  find: async (context, owner) =>
    (await appsWithBackups(context, owner)).map((name) => ({
      ...volumeHolder(context, name),
      cronJob: `/apis/batch/v1/namespaces/${name}/cronjobs/backup`,
      testNeeds: async ({ sizeBytes }, log) => {
        const [app, needs] = [new Application(context, name, log), [] as TestNeeds[]];
        for (const like of claimsOfCronJob(await app.cronJob("restore")))
          needs.push(await scratchNeeds(app, { like, sizeBytes }));
        return needs;
      },
      test: (backup, log) => test(new Application(context, name, log), backup),
    })),
};
