import { existsSync, renameSync, statSync } from "node:fs";
import path, { posix } from "node:path";
import { FixableError } from "../../../../../base/fixableError";
import { objectAt } from "../../../../../base/json";
import { formatValue } from "../../../../../config/problems/problem";
import type { FoundHolders } from "../../../../backups/data/searches";
import { timeText } from "../../../../backups/data/text";
import { appsWithBackups, readableId, volumeHolder } from "../../../../backups/volumes/volumes";
import { refuseSeveral, UsageError } from "../../../../base/command/exitCodes";
import { isTaken } from "../../../../base/files/newFile";
import { withTemporaryFolder } from "../../../../../base/temporaryFolder";
import { plural, sizeText } from "../../../../base/terminal/amounts";
import { withoutControls } from "../../../../base/terminal/printable";
import { Application } from "../../../../stack/cluster/application";
import { claimsOfCronJob } from "../../../../stack/cluster/cronJob";
import type { Invocation } from "../../../../stack/command";
import { extended } from "../../../../stack/context";
import type { Chunks } from "../../copy/streams";
import { mountPathOf, podSpecOf } from "../../deployedApp";
import { shownBackup } from "../choice";
import type { AppRestoreOptions } from "../restoreOptions";
import { withReader } from "./reader";
import { branchesOf, entriesOf, isWithin, type SnapshotEntry, volumeBranch } from "./tree";
import { Unpacker } from "./unpack";

/* The options `--list` and `--download` of a restore, which only read a backup. */

type FileInvocation = Invocation<AppRestoreOptions>;

function refuseOtherOptions({ list, download, to, all, only, replace }: AppRestoreOptions): void {
  if ((download === undefined) !== (to === undefined))
    throw new UsageError(
      "--download, --to: need each other",
      "give both, such as --download /data/a.txt --to .",
    );
  refuseSeveral({ list, download, all, only: only[0], replace });
}

function refuseTaken(target: string): void {
  if (isTaken(target))
    throw new UsageError(
      `${target}: exists, and is not overwritten`,
      "name another place with --to",
    );
}

/** As `cp` does: into a folder that exists, or else under a new name. */
function targetOf(to: string, name: string): string {
  const isFolder = existsSync(to) && statSync(to).isDirectory();
  const target = path.resolve(to, isFolder ? name : "");
  refuseTaken(target);
  if ((!isFolder && to.endsWith("/")) || !existsSync(path.dirname(target)))
    throw new UsageError(
      `--to: expected a place in a folder that exists, got ${formatValue(to)}`,
      "create the folder",
    );
  return target;
}

/** The volumes of an application at their mount points, or else one claim as `/`. */
async function sourceOf(
  app: Application,
  volume: string | undefined,
  findOthers: () => Promise<FoundHolders>,
) {
  const { name, cluster } = app;
  if (volume === undefined && (await appsWithBackups(app, name)).length > 0) {
    const template = await app.cronJob("restore");
    const spec = podSpecOf(
      (await cluster.find(app.path("apps", `deployments/${name}`))) ??
        (await cluster.find(app.path("batch", `cronjobs/${name}`))),
    );
    const volumes = claimsOfCronJob(template).map((claim) =>
      volumeBranch(claim, posix.resolve("/", mountPathOf(spec, claim))),
    );
    return { holder: volumeHolder(app, name), template, volumes };
  }
  const { holders, failures } = await findOthers();
  const claims = holders.filter(({ reader }) => reader !== undefined);
  const [holder, secondHolder] = claims.filter((claim) => (volume ?? claim.name) === claim.name);
  if (holder?.reader !== undefined && secondHolder === undefined)
    return {
      holder,
      template: objectAt(holder.reader),
      volumes: [volumeBranch(holder.name ?? "", "/")],
    };
  if (claims.length > 0 || volume !== undefined) {
    const fix =
      claims.length > 0
        ? `choose from ${claims.map((claim) => claim.name).join(", ")}`
        : "omit it: the path selects a volume of an application";
    throw new UsageError(
      `--volume: expected a claim with a backup, got ${formatValue(volume)}`,
      fix,
    );
  }
  throw new Error(
    [`${name}: has no volume backup. Fix: 'hybrid backups' lists the names`, ...failures].join(
      "\n",
    ),
  );
}

function lineOf({ path: file, type, sizeBytes, time }: SnapshotEntry): string {
  const size = type === "file" ? sizeText(sizeBytes) : type.replace("symlink", "link");
  return withoutControls(`${timeText(time.toISOString())}  ${size.padStart(10)}  ${file}`);
}

/** The target appears only when it is complete. @param tops the entry of each branch */
async function download(
  { progress }: FileInvocation,
  dump: (top: SnapshotEntry) => Chunks,
  tops: readonly SnapshotEntry[],
  { wanted, target, total }: { wanted: string; target: string; total: number },
): Promise<void> {
  let bytes = 0;
  async function* shown(top: SnapshotEntry): Chunks {
    for await (const chunk of dump(top)) {
      bytes += chunk.length;
      // An archive is a little larger than its files.
      progress.status(`${sizeText(Math.min(bytes, total))} of ${sizeText(total)}`);
      yield chunk;
    }
  }
  const write = async (folder: string): Promise<void> => {
    const [staged, unpacker] = [path.join(folder, "files"), new Unpacker()];
    for (const top of tops) {
      const local = path.join(staged, posix.relative(wanted, top.path));
      await (top.type === "dir"
        ? unpacker.folder(shown(top), local, top)
        : unpacker.file(shown(top), local, top));
    }
    unpacker.finish();
    refuseTaken(target);
    renameSync(staged, target);
  };
  await progress.phase("downloading", () =>
    withTemporaryFolder("download", write, path.dirname(target)).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
      throw new FixableError(
        `--to: expected room for ${sizeText(total)}, got a full disk at ${formatValue(target)}. Nothing was saved`,
        "choose another disk",
        { cause: error },
      );
    }),
  );
}

/** @param findOthers the holders besides the volumes of an application */
export async function readFiles(
  invocation: FileInvocation,
  findOthers: (invocation: FileInvocation) => Promise<FoundHolders>,
): Promise<number> {
  const { options, terminal } = invocation;
  const [name = ""] = invocation.args;
  refuseOtherOptions(options);
  const wanted = posix.resolve("/", options.list ?? options.download ?? "");
  const target =
    options.to === undefined ? undefined : targetOf(options.to, posix.basename(wanted) || name);
  const reading = extended(invocation, { cluster: invocation.cluster.forListing });
  // Standard output has only the list.
  const app = new Application(reading, name, target === undefined ? terminal.note : terminal.print);
  const { holder, template, volumes } = await sourceOf(app, options.volume, () =>
    findOthers(reading),
  );
  if (!volumes.some((branch) => isWithin(wanted, branch.path) || isWithin(branch.path, wanted))) {
    throw new UsageError(
      `${wanted}: is in no volume with a backup`,
      `name a path in ${volumes.map((branch) => branch.path).join(" or ")}`,
    );
  }
  const backup = await shownBackup(holder, options.at ?? "latest", { log: app.log });
  const id = await readableId(app, backup);
  await withReader(invocation, app, template, async (restic) => {
    const tops: SnapshotEntry[] = [];
    let [count, total] = [0, 0];
    for (const branch of await branchesOf(restic, id, volumes, wanted)) {
      for await (const entry of entriesOf(restic, id, branch)) {
        if (entry.stored === branch.stored) tops.push(entry);
        if (entry.type === "file") [count, total] = [count + 1, total + entry.sizeBytes];
        if (target === undefined) terminal.printData(lineOf(entry));
      }
    }
    const fix = "choose a path from --list /, or another --at";
    if (tops.length === 0) throw new FixableError(`${wanted}: is not in this backup`, fix);
    if (target === undefined) return;
    if (tops.some(({ type }) => type !== "file" && type !== "dir"))
      throw new FixableError(`${wanted}: is a link or a special file`, fix);
    const dump = ({ type, stored }: SnapshotEntry): Chunks =>
      type === "dir" ? restic("dump", `${id}:${stored}`, "/") : restic("dump", id, stored);
    await download(invocation, dump, tops, { wanted, target, total });
    terminal.print(`${target}: saved, ${plural(count, "file")}, ${sizeText(total)}`);
  });
  return 0;
}
