import { once } from "node:events";
import {
  compareScript,
  restoreScript,
  saveScript,
  verifyScript,
} from "../../components/apps/backupScripts";
import { volumeName } from "../../components/apps/names";
import { shellWord } from "../shared/shell";
import { type AppInvocation, type Application, withApplication } from "./application";
import { claimsOf, runStep, type Step } from "./job";
import { bucketFix, listSnapshots, selectSnapshot, snapshotTable } from "./snapshots";

interface Options {
  readonly at: string | undefined;
  readonly volume: string | undefined;
  readonly replace: boolean;
}

const anotherBackup = ({ name }: Application): string =>
  `choose another --at from 'hybrid app backups ${name}'`;

type Target = Pick<Step, "template" | "claims" | "variables">;

function selectClaims(all: readonly string[], volume: string): readonly string[] {
  if (volume === "") return all;
  if (all.includes(volumeName(volume))) return [volumeName(volume)];
  throw new Error(
    `--volume: expected a volume with a backup, got '${volume}'. Fix: choose from ${all.join(", ")}`,
  );
}

/** Prints the files that a restore would replace or delete, and returns whether there are any. */
async function hasNewerData(app: Application, target: Target): Promise<boolean> {
  const lines = await runStep(app, {
    ...target,
    title: "comparing the volumes with the backup",
    script: compareScript,
    fix: "--replace saves the current files and replaces them without a comparison",
    results: /^(differs|updated|deleted) /,
  });
  const differences = lines.filter((line) => !line.startsWith("differs 0 "));
  for (const line of differences) {
    console.log(
      line
        .replace(/^differs (\d+) (.*)/, "  volume $2, files that differ from the backup: $1")
        .replace(/^updated +(.*) with size .*/, "    changed  $1")
        .replace(/^deleted +(\/volumes\/[^/]+)?/, "    new      "),
    );
  }
  return differences.length > 0;
}

/** Whether the owner wants newer data replaced. Without a terminal, it stays. @throws Error to cancel */
async function confirmsReplacement(signal: AbortSignal): Promise<boolean> {
  const { stdin, stdout } = process;
  if (!stdin.isTTY) return false;
  stdout.write(
    "Type 'replace' to save these files and return to the backup, 'keep' to restore only missing files, or Enter to cancel: ",
  );
  const typed = await Promise.race(
    ["data", "end"].map((event) => once(stdin.resume(), event, { signal })),
  ).finally(() => stdin.destroy());
  const answer = typed.join("").trim().toLowerCase();
  if (answer === "replace" || answer === "keep") return answer === "replace";
  throw new Error("cancelled; the volumes are unchanged");
}

/** Everything before the first write. @returns restic's `--overwrite` */
async function prepare(app: Application, target: Target, isConfirmed: boolean): Promise<string> {
  await app.stop();
  const asks = !isConfirmed && (await hasNewerData(app, target));
  const replaces = asks ? await confirmsReplacement(app.interruption) : isConfirmed;
  if (asks && !replaces) console.log("Files that exist are kept. --replace replaces them.");
  await runStep(app, {
    ...target,
    title: "saving the current files",
    script: saveScript,
    fix: bucketFix,
  });
  console.log(`To undo the restore, ${anotherBackup(app)}.`);
  return replaces ? "always" : "never";
}

async function restore(app: Application, options: Options): Promise<void> {
  const { name } = app;
  const { at = "latest", volume = "", replace: isConfirmed } = options;
  const template = await app.cronJob("restore");
  const claims = selectClaims(claimsOf(template), volume);
  const snapshot = selectSnapshot(await listSnapshots(app), at);
  console.log(snapshotTable([snapshot]));
  const variables = { SNAPSHOT: snapshot.id, CLAIMS: claims.join(" ") };
  const target = { template, claims, variables };
  await runStep(app, {
    ...target,
    claims: [],
    title: "verifying the backup",
    script: verifyScript,
    fix: `${anotherBackup(app)}, or one volume with --volume <path>. Nothing has changed`,
  });
  const wasRunning = await app.isRunning();
  const overwrite = await prepare(app, target, isConfirmed).catch(async (error: unknown) => {
    if (wasRunning) await app.start();
    throw error;
  });
  await runStep(app, {
    ...target,
    title: "restoring the volumes",
    script: restoreScript,
    variables: { ...variables, OVERWRITE: overwrite },
    fix: "if a volume is full, enlarge it in the stack file",
  }).catch((error: unknown) => {
    const again = `hybrid app restore ${name} --at ${snapshot.id.slice(0, 8)} --replace${volume && ` --volume ${shellWord(volume)}`}`;
    console.error(`${name} stays stopped, because its files may be incomplete. Fix: ${again}`);
    throw error;
  });
  await app.start();
}

export const run = (invocation: AppInvocation<Options>): Promise<number> =>
  withApplication(invocation, (app) => restore(app, invocation.options));
