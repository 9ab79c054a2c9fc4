import {
  repairScript,
  repairStoppedScript,
} from "../../../platform/backups/components/snapshotScripts";
import {
  dropDamageScript,
  findDamageScript,
  findLossScript,
  repairSnapshotsScript,
} from "../../../platform/backups/components/scripts";
import { FixableError } from "../../../base/fixableError";
import { mergeJson, objectAt } from "../../../base/json";
import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";
import { printable } from "../../base/terminal/printable";
import type { Terminal } from "../../base/terminal/terminal";
import type { Application } from "../../stack/cluster/application";
import { isVolumeBackup } from "../../stack/cluster/cronJob";
import { runStep } from "../../stack/cluster/job";
import type { JobOptions } from "../../stack/cluster/jobStep";
import { firstNames } from "../../stack/texts";
import { runBesideServer, serverTemplate } from "./jobs";
import { recordRepair } from "./maintenance";

const fix = "correct the cause, and repeat the command. 'hybrid doctor' checks the bucket";

/** Runs a script beside the server. @returns the lines that start with `word`, without it */
type Run = (
  step: Pick<JobOptions, "title" | "script" | "variables">,
  word?: string,
) => Promise<string[]>;

/** @throws Error unless the owner agrees */
type Consent = (question: string) => Promise<void>;

/** What follows `kind` in the lines that start with it. */
const ofKind = (lines: readonly string[], kind: string): string[] =>
  lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.slice(kind.length + 1));

/** The kinds of `findDamageScript`, and the variable of `dropDamageScript` that takes their ids. */
const damageKinds = [
  { kind: "truncated", variable: "TRUNCATED", text: "truncated data files, to be deleted" },
  { kind: "pack", variable: "PACKS", text: "data files with wrong content, to be deleted" },
  { kind: "snapshot", variable: "SNAPSHOTS", text: "backups with wrong content, to be deleted" },
  { kind: "key", variable: "KEYS", text: "surplus keys that block the repository, to be deleted" },
  { kind: "index", text: "index files with wrong content, to be rebuilt" },
  { kind: "missing", text: "missing data files" },
] as const;

/** restic keeps a copy of each pack on the disk of the node, and a variable has a limited size. */
const filesPerJob = 100;

/** Shows the damaged files, asks, and drops them. @returns false if the repository is intact */
async function dropDamage(
  app: Application,
  run: Run,
  consent: Consent,
  isSecondPass = false,
): Promise<boolean> {
  const found = await run({ title: "reading all backups", script: findDamageScript }, "damage");
  if (found.length === 0) return isSecondPass;
  const kinds = damageKinds
    .map((damage) => ({ ...damage, ids: ofKind(found, damage.kind) }))
    .filter(({ ids }) => ids.length > 0);
  if (kinds.length > 0) {
    app.log(`the backups of ${app.name} are damaged:`);
    for (const { text, ids } of kinds) {
      app.log(`  ${text}: ${ids.length} (${firstNames(ids.map((id) => id.slice(0, 8)))})`);
    }
    app.log("Intact parts stay, and the volumes upload again what they still have.");
    await consent("Drop the damaged files?");
  } else {
    app.log(`the backups of ${app.name} lack data, and no file in the bucket is damaged`);
  }
  const files = kinds.flatMap((damage) =>
    "variable" in damage ? damage.ids.map((id) => [damage.variable, id] as const) : [],
  );
  do {
    const variables: Record<string, string> = {};
    for (const [name, id] of files.splice(0, filesPerJob))
      variables[name] = `${variables[name] ?? ""} ${id}`;
    const title = kinds.length > 0 ? "removing damaged data" : "rebuilding the index";
    await run({ title, script: dropDamageScript, variables });
  } while (files.length > 0);
  const hidesDamage = found.some((line) => /^(index|key|unread)\b/.test(line));
  return hidesDamage && !isSecondPass ? dropDamage(app, run, consent, true) : true;
}

/** Shows what no upload has brought back, asks, and removes it from the backups. */
async function dropLoss(app: Application, run: Run, consent: Consent): Promise<void> {
  const loss = await run({ title: "looking for lost data", script: findLossScript }, "loss");
  const backups = (kind: string, text: string): string[] => {
    const lines = ofKind(loss, kind)
      .map((line) => `  ${line.slice(9)}  ${line.slice(0, 8)}  ${text}`)
      .toSorted();
    const between = lines.length - 20;
    return between > 1 ? lines.toSpliced(10, between, `  … ${between} more like these`) : lines;
  };
  const changed = [
    ...backups("incomplete", "stays without its lost data"),
    ...backups("removed", "is deleted: nothing of it is readable"),
  ];
  if (changed.length > 0) {
    const paths = loss.filter((line) => /^(file|dir) /.test(line));
    const others = Number(ofKind(loss, "paths")[0]) - paths.length;
    for (const line of [
      `these backups of ${app.name} have lost data:`,
      ...changed,
      ...(paths.length > 0 ? ["lost, or partly lost:"] : []),
      ...paths.map((line) => `  ${line.replace(/": [^"]*$/, '"')}`),
      ...(others > 0 ? [`  and ${others} more`] : []),
    ])
      app.log(printable(line));
    await consent("Drop the lost data from these backups?");
  }
  const variables = { LOSS: ofKind(loss, "digest").join() };
  await run({ title: "repairing the backups", script: repairSnapshotsScript, variables });
}

/**
 * Drops the damaged data of a repository, and removes from its snapshots what cannot be uploaded again. It asks before
 * each of the two. A failed request to the bucket ends it, and the next run continues.
 *
 * @param options `isIncomplete`: a restore or a copy of the volumes has not finished
 * @returns whether it belongs to an application with volumes, which upload what they still have
 */
export async function repairRepository(
  app: Application,
  terminal: Terminal,
  { yes, isIncomplete }: { readonly yes: boolean; readonly isIncomplete: boolean },
): Promise<boolean> {
  // Reading all backups can outlast the deadline of the maintenance.
  const spec = { jobTemplate: { spec: { activeDeadlineSeconds: null } } };
  const template: CronJob = objectAt(mergeJson(await serverTemplate(app), { spec }));
  const cronJob = await app.cluster.find(app.path("batch", "cronjobs/backup"));
  const backup = isVolumeBackup(cronJob) ? cronJob : undefined;
  const run: Run = async (step, word) => {
    const results = word === undefined ? {} : { results: new RegExp(`^${word} `) };
    return ofKind(await runBesideServer(app, { ...step, ...results, fix, template }), word ?? "");
  };
  const consent: Consent = async (question) => {
    if (yes) app.log(`${question} yes`);
    if (yes || (terminal.isInteractive && (await terminal.confirm(question)))) return;
    throw new FixableError(
      `${app.name}: not confirmed, so its backups stay damaged`,
      `answer yes on a terminal, or run: hybrid app backup ${app.name} --repair --yes`,
    );
  };
  const isDamaged = await dropDamage(app, run, consent);
  if (isDamaged) {
    if (backup !== undefined) {
      const title = "uploading the volumes again";
      const script = isIncomplete ? repairStoppedScript : repairScript;
      await runStep(app, { title, fix, template: backup, script });
    }
    await dropLoss(app, run, consent);
  }
  await recordRepair(app.cluster, app.name);
  app.log(`the backups of ${app.name} are ${isDamaged ? "repaired" : "intact"}`);
  return backup !== undefined;
}
