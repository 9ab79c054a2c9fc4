import { once } from "node:events";
import { messageOf } from "../../../../config/messageOf";
import { choose, type Choice } from "./choice";
import { backupContext, deployedSettings } from "../../../backups/data/context";
import type { Holder } from "../../../backups/data/holder";
import { restoreParts } from "./restoreParts";
import { type Found, findHolders, searchesOf } from "../../../backups/data/searches";
import { partOf, shortId } from "../../../backups/data/text";
import { type Users, Workloads } from "../../../backups/data/workloads";
import type { Invocation } from "../../../stack/command";
import { UsageError } from "../../../base/command/exitCodes";
import { selectStack } from "../../../stack/selectStack";
import { confirm } from "../../../base/terminal/confirm";
import { kubeconfigFiles } from "../../../stack/cluster/kubeconfigFiles";
import { useStoredPassphrase } from "../../../stack/passphrase";
import { printableLines } from "../../../base/terminal/printable";
import { shellWord } from "../../../base/terminal/shell";
import { requireOwnNodes } from "../../../stack/cluster/connect";
import { type Wanted, wantedOf } from "../../../stack/wantedSettings";
import {
  type AppInvocation,
  type Application,
  withApplication,
} from "../../../stack/cluster/application";
import { appsWithBackups, appVolumes, volumeHolder } from "../../../backups/volumes/volumes";

export interface Options {
  readonly at: string | undefined;
  readonly all: boolean;
  readonly only: readonly string[];
  readonly volume: string | undefined;
  readonly replace: boolean;
  readonly stack: string | undefined;
}

/** The questions of a restore. Absent without a terminal. */
export interface Terminal {
  readonly confirm: (question: string) => Promise<boolean>;
  /** @throws Error to cancel */
  readonly confirmsReplacement: () => Promise<boolean>;
}

async function confirmsReplacement(signal: AbortSignal): Promise<boolean> {
  const { stdin, stdout } = process;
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

/**
 * Everything but the volumes of an application, which need no stack file.
 *
 * @param given `--stack`
 * @throws Error if its stack file cannot be read, or the cluster is that of another stack
 */
export async function otherHolders(
  app: Application,
  directory: string,
  given?: string,
): Promise<Found> {
  const { name, connection: cluster, interruption } = app;
  const kubeconfig = kubeconfigFiles();
  const read = (stack: string): Wanted => {
    useStoredPassphrase(stack, directory);
    return wantedOf(directory, stack);
  };
  const named = given === undefined ? undefined : read(given);
  try {
    const wanted = named ?? read(selectStack(directory));
    const { stack } = wanted;
    if (named) await requireOwnNodes(cluster, named.settings, kubeconfig);
    const settings = await deployedSettings(wanted, cluster);
    const context = backupContext(
      { directory, stack, cluster, kubeconfig, interruption },
      settings,
    );
    const searches = searchesOf(settings).filter((search) => search !== appVolumes);
    return await findHolders(context, [name], searches);
  } catch (error) {
    interruption.throwIfAborted();
    if (named && error instanceof UsageError) throw error;
    return { holders: [], failures: [messageOf(error)] };
  }
}

function usersOf(app: Application, hasVolumes: boolean, { parts }: Choice): readonly Users[] {
  const { name, connection: cluster, interruption, log } = app;
  const selections = new Map(parts.map(({ holder: { users } }) => [JSON.stringify(users), users]));
  return [...selections.values()].map((users) =>
    users === undefined && hasVolumes
      ? app
      : new Workloads({ cluster, interruption }, users ?? { namespace: name }, log),
  );
}

/** @throws Error unless a command can restore some part */
function restorable(
  name: string,
  { holders, failures }: Found,
  needsAll: boolean,
): readonly Holder[] {
  const own = holders.filter(({ prepareRestore }) => prepareRestore !== undefined);
  if (own.length > 0 && !(needsAll && failures.length > 0)) return own;
  const lack =
    holders.length > own.length
      ? `${name}: is restored by a runbook. Fix: follow docs/restore.md#the-platform`
      : `${name}: has no volume backup, and no database or bucket with a backup. Fix: 'hybrid backups' lists the names`;
  const unchecked = failures.map((cause) => `${name}: cannot look for all its data: ${cause}`);
  throw new Error([...(own.length === 0 ? [lack] : []), ...unchecked].join("\n"));
}

/** @param findOthers the holders besides the volumes of an application */
export async function restoreApp(
  app: Application,
  options: Options,
  findOthers: () => Promise<Found>,
  terminal?: Terminal,
): Promise<void> {
  const { name, connection: cluster, interruption, log } = app;
  const { at = "latest", all, only, volume, stack } = options;
  const given = [all && "--all", only.length > 0 && "--only", volume !== undefined && "--volume"];
  if (given.filter(Boolean).length > 1) {
    throw new UsageError(
      `${given.filter(Boolean).join(", ")}: exclude each other. Fix: give one of them`,
    );
  }
  const hasVolumes = (await appsWithBackups({ cluster, interruption }, name)).length > 0;
  const own = hasVolumes ? [volumeHolder({ cluster, interruption }, name)] : [];
  const needsNoOthers = hasVolumes && (volume !== undefined || only.join() === "volumes");
  const others = await findOthers();
  const { failures } = others;
  const needsAll = !needsNoOthers && (all || only.length > 0);
  const holders = restorable(name, { holders: [...own, ...others.holders], failures }, needsAll);
  for (const cause of needsNoOthers ? [] : failures)
    log(`warning: a database or a bucket of ${name} may be left out: ${cause}`);
  const choice = await choose(
    holders,
    { at, all, only, volume },
    { log, confirm: terminal?.confirm },
  );
  const command = `hybrid app restore ${name}${stack === undefined ? "" : ` --stack ${shellWord(stack)}`}`;
  await restoreParts({
    command,
    name,
    choice,
    volume,
    users: usersOf(app, hasVolumes, choice),
    isConfirmed: options.replace,
    confirmsReplacement: terminal?.confirmsReplacement ?? (() => Promise.resolve(false)),
    log,
    interruption,
  });
  if (choice.omitted.length === 0) return;
  const id = shortId(choice.parts[0]?.backup.id ?? "");
  log(
    `not restored: its ${choice.omitted.map(partOf).join(" and its ")}. For the whole application: ${command} --at ${id} --replace --all`,
  );
}

export function run(
  invocation: AppInvocation<Options> & Pick<Invocation, "directory">,
): Promise<number> {
  const { directory, options, interruption } = invocation;
  const terminal: Terminal = {
    confirm: (question) => confirm(question, interruption),
    confirmsReplacement: () => confirmsReplacement(interruption),
  };
  return withApplication(
    invocation,
    (app) =>
      restoreApp(
        app,
        options,
        () => otherHolders(app, directory, options.stack),
        process.stdin.isTTY ? terminal : undefined,
      ),
    (line) => {
      console.log(printableLines(line));
    },
  );
}
