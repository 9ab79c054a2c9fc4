import { ApiError } from "../../../../components/shared/kubernetes/connection";
import { shellWord } from "../../../../base/shell";
import { claimOfCopy } from "../../../../platform/apps/deployed/copyMark";
import { appsIn } from "../../../../platform/apps/model/resolved";
import { sharedDirectoriesOf } from "../../../../platform/apps/model/sharedDirectories";
import { isInShareBackup } from "../../../../platform/backups/model/shareBackups";
import { messageOf } from "../../../../base/messageOf";
import { volumeName } from "../../../../platform/apps/model/names";
import { sharesNamespace } from "../../../../config/sections/sharedStorage";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import { foundClaims } from "../../../backups/data/claims/holders";
import { backupContext, deployedSettings } from "../../../backups/data/context";
import type { Backup, Holder } from "../../../backups/data/holder";
import { type FoundHolders, findHolders, searchesOf } from "../../../backups/data/searches";
import { chooseBackup, nearestBackup } from "../../../backups/data/selection";
import { partOf, shortId, timeText, titleOf } from "../../../backups/data/text";
import { Workloads } from "../../../backups/data/workloads";
import { RestoreLease } from "../../../backups/loss/lease";
import { partStep, RestoreRecord } from "../../../backups/loss/record";
import { appsWithBackups, appVolumes, volumeHolder } from "../../../backups/volumes/volumes";
import { refuseSeveral } from "../../../base/command/exitCodes";
import type { Terminal } from "../../../base/terminal/terminal";
import { Application } from "../../../stack/cluster/application";
import { databaseRisks } from "../../../stack/cluster/lostDatabases";
import type { Invocation } from "../../../stack/command";
import { extended } from "../../../stack/context";
import { selectStack } from "../../../stack/selectStack";
import { wantedOf } from "../../../stack/wantedSettings";
import { CopyLock } from "../copy/lock";
import { withStack } from "../copy/undo";
import { choose, type RestoreChoice } from "./choice";
import { restoreParts } from "./restoreParts";
import type { AppRestoreOptions } from "./restoreOptions";

/** @throws Error to cancel */
async function confirmsReplacement(terminal: Terminal): Promise<boolean> {
  if (!terminal.isInteractive) return false;
  const question =
    "Type 'replace' to save these files and restore those of the backup, 'keep' to restore only missing files, or Enter to cancel:";
  const answer = (await terminal.ask(question, null)).toLowerCase();
  if (answer === "replace" || answer === "keep") return answer === "replace";
  throw new Error("cancelled; the volumes are unchanged");
}

/** Everything but the volumes of an application, which need no stack file. @throws Error if that of `--stack` is unreadable */
export async function otherHolders(
  invocation: Invocation<Pick<AppRestoreOptions, "stack">>,
): Promise<FoundHolders> {
  const { directory, stack, args, options, cluster, interruption } = invocation;
  try {
    await invocation.prepare({ tools: [], passphrase: "stored" });
    const wanted = wantedOf(directory, stack || selectStack(directory));
    const settings = await deployedSettings(wanted, cluster);
    const searches = searchesOf(settings).filter((search) => search !== appVolumes);
    const context = backupContext(invocation, settings);
    const own = await findHolders(context, args, searches);
    const app = appsIn(settings).find(({ name }) => name === args[0]);
    const mounted = sharedDirectoriesOf(app ?? {}, settings).flatMap(({ storage, directory }) =>
      storage && isInShareBackup(settings, storage, directory) ? savedClaimName(storage) : [],
    );
    if (mounted.length === 0) return own;
    const { holders, failures } = await findHolders(context, [sharesNamespace], [foundClaims]);
    const shares = holders.filter(({ name = "" }) => mounted.includes(name));
    return { ...own, shares, failures: [...new Set([...own.failures, ...failures])] };
  } catch (error) {
    interruption.throwIfAborted();
    if (options.stack !== undefined && !(error instanceof ApiError)) throw error;
    return { holders: [], failures: [messageOf(error)] };
  }
}

function usersOf(
  app: Application,
  isApplication: boolean,
  { parts }: RestoreChoice,
): readonly Workloads[] {
  const selections = new Map(parts.map(({ holder: { users } }) => [JSON.stringify(users), users]));
  return [...selections.values()].map((users) =>
    users === undefined
      ? new Workloads(app, { isApplication })
      : new Workloads(new Application(app, users.namespace, app.log), users),
  );
}

/** @throws Error unless a command can restore some part */
function restorable(
  name: string,
  { holders, failures }: FoundHolders,
  needsAll: boolean,
): readonly Holder[] {
  const own = holders.filter(({ prepareRestore }) => prepareRestore !== undefined);
  if (own.length > 0 && !(needsAll && failures.length > 0)) return own;
  const lack =
    holders.length > own.length
      ? `${name}: is restored by a runbook. Fix: follow docs/operate/restore.md#the-platform`
      : `${name}: has no volume backup, and no database or bucket with a backup. Fix: 'hybrid backups' lists the names`;
  const unchecked = failures.map((cause) => `${name}: cannot look for all its data: ${cause}`);
  throw new Error([...(own.length === 0 ? [lack] : []), ...unchecked].join("\n"));
}

/** An unfinished `hybrid restore` then takes these parts as restored. Only an administrator can read its record. */
export async function recordParts(app: Application, { parts }: RestoreChoice): Promise<void> {
  const record = await RestoreRecord.read(app.cluster).catch((error: unknown) => {
    if (!(error instanceof ApiError && error.status === 403))
      app.log(
        `warning: an unfinished 'hybrid restore' would restore ${app.name} again, because its record cannot be read: ${messageOf(error)}`,
      );
    return undefined;
  });
  if (record?.waiting.some(({ name }) => name === app.name) !== true) return;
  for (const { holder, backup } of parts) {
    const note = `${titleOf(holder)}: 'hybrid app restore' has restored the backup of ${timeText(backup.time)}`;
    await record.finish(partStep(app.name, holder), [note]);
  }
  app.log(`Its pods wait for the restore of the cluster. Next: hybrid restore`);
}

/** The command for each export with a backup. It has no `--replace`, because other applications can use the export. */
async function shareLines(options: AppRestoreOptions, shares: readonly Holder[], anchor?: Backup) {
  const lines: string[] = [];
  for (const { owner, name = "", list } of shares) {
    const command = withStack(`hybrid app restore ${owner}`, options);
    const backups = await list(() => undefined).catch(() => undefined);
    if (backups?.length === 0) continue;
    const nearest = backups && anchor && nearestBackup(backups, anchor);
    const chosen = nearest && chooseBackup(backups, nearest).backup;
    lines.push(
      `not restored: its shared directories. For the whole share: ${command} --volume ${shellWord(name)}${chosen ? ` --at ${shortId(chosen.id)}` : ""}`,
    );
  }
  return lines;
}

/** The holders besides the volumes of an application. */
type FindOthers = (invocation: Invocation<AppRestoreOptions>) => Promise<FoundHolders>;

async function restore(
  invocation: Invocation<AppRestoreOptions>,
  findOthers: FindOthers,
): Promise<number> {
  const { options, terminal, interruption } = invocation;
  const [name = ""] = invocation.args;
  const log = terminal.print;
  const app = new Application(invocation, name, log);
  const { all } = options;
  const begun = await new Workloads(app).begun();
  // The command that `hybrid status` names continues an unfinished restore.
  const isPlain = !all && (options.at ?? options.only[0] ?? options.volume) === undefined;
  const { at = "latest", only, volume } = (isPlain ? begun?.wish : undefined) ?? options;
  const hasVolumes = (await appsWithBackups(app, name)).length > 0;
  const own = hasVolumes ? [volumeHolder(app, name)] : [];
  const needsNoOthers = hasVolumes && (volume !== undefined || only.join() === "volumes");
  const others = await findOthers(invocation);
  const { failures, shares = [] } = others;
  if (own.length + others.holders.length === 0)
    for (const line of await shareLines(options, shares)) log(line);
  const needsAll = !needsNoOthers && (all || only.length > 0);
  const holders = restorable(name, { holders: [...own, ...others.holders], failures }, needsAll);
  for (const cause of needsNoOthers ? [] : failures)
    log(`warning: a database or a bucket of ${name} may be left out: ${cause}`);
  const risks = await databaseRisks(invocation, { apps: [name] });
  for (const line of risks) log(line);
  // The question about newer files comes after the stop.
  if (risks.length > 0 && terminal.isInteractive) {
    if (!(await terminal.confirm("The restore stops that pod. Continue?")))
      throw new Error("cancelled; nothing was changed");
  }
  const choice = await choose(
    holders,
    { at, all, only, volume },
    { log, confirm: terminal.isInteractive ? terminal.confirm : undefined },
  );
  const command = withStack(`hybrid app restore ${name}`, options);
  const lock = new CopyLock(app);
  // The application starts afterwards, so the restore must replace what a copy has left incomplete.
  const copy = await lock.endEarlier(
    (incomplete) =>
      options.replace &&
      choice.parts.some(({ holder }) => own.includes(holder)) &&
      (volume === undefined || ["", volumeName(volume)].includes(claimOfCopy(incomplete))),
  );
  // What an interrupted restore has left can be among the kept files.
  const files = { areKept: begun?.replaces === false && !options.replace };
  await restoreParts({
    ...(copy?.incomplete !== undefined && { forgetCopy: () => lock.forget() }),
    command,
    name,
    choice,
    volume,
    begun,
    users: usersOf(app, hasVolumes, choice),
    isConfirmed: options.replace,
    confirmsReplacement: async () => {
      files.areKept = !(await confirmsReplacement(terminal));
      return !files.areKept;
    },
    log,
    interruption,
  });
  const isWhole = volume === undefined || choice.parts.every(({ holder }) => !own.includes(holder));
  if (isWhole && !files.areKept) await recordParts(app, choice);
  const id = shortId(choice.parts[0]?.backup.id ?? "");
  if (choice.omitted.length > 0)
    log(
      `not restored: its ${choice.omitted.map(partOf).join(" and its ")}. For the whole application: ${command} --at ${id} --replace --all`,
    );
  const mounted = volume === undefined ? [...choice.shares, ...shares] : [];
  for (const line of await shareLines(options, mounted, choice.parts[0]?.backup)) log(line);
  return 0;
}

export async function run(
  invocation: Invocation<AppRestoreOptions>,
  findOthers: FindOthers = otherHolders,
): Promise<number> {
  const { all, only, volume, list, download, to } = invocation.options;
  if ((list ?? download ?? to) !== undefined)
    return (await import("./files/run")).readFiles(invocation, findOthers);
  refuseSeveral({ all, only: only[0], volume });
  await invocation.cluster.announce();
  return RestoreLease.during(invocation, invocation.args[0] ?? "", (cluster) =>
    restore(extended(invocation, { cluster }), findOthers),
  );
}
