import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { backUpVolumes, volumeHolder } from "../../../../cli/backups/volumes/volumes";
import { restoreScript } from "../../../../platform/apps/components/backupScripts";
import { claimBackupScript } from "../../../../platform/backups/components/claims/podScripts";
import { refusalCode, restoreMarker } from "../../../../platform/backups/components/names";
import { type Json, mergeJson, objectAt, objectsAt, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { run, waitFor } from "../../grounds/daemons/command";
import { claimDirectory, hasUsers } from "../../grounds/daemons/container";
import type { Drill } from "../../harness/drill";
import {
  deleteObject,
  folderOf,
  restic,
  storedObjects,
} from "../../grounds/daemons/volumes/bucket";
import { project } from "../../grounds/daemons/volumes/kubelet";
import { podOfCronJob, start } from "./longBackups";
import { commands, type Context, filesOf, pages, write } from "./owner";
import type { VolumeStage } from "./stage";

const app = "report";
const volume = claimDirectory(app, "data");

export async function loseFiles(): Promise<void> {
  if (existsSync(volume))
    await run("find", [volume, "-mindepth", "1", "!", "-name", "lost+found", "-delete"]);
}

/** Starts a new repository with one backup of what `fill` writes. @returns its id, and the size of the repository */
export async function backedUp({ stage }: Context, fill: () => Promise<void>) {
  for (const { key } of await storedObjects(app)) await deleteObject(key);
  await loseFiles();
  await fill();
  await backUpVolumes(stage.application(app));
  const objects = await storedObjects(app);
  const id = objects.find(({ key }) => key.includes("/snapshots/"))?.key.slice(-64) ?? "";
  return { id, bytes: objects.reduce((sum, { content }) => sum + content.length, 0) };
}

/** The data step of `hybrid restore`. @returns its error, or nothing */
export async function dataStep(
  { stage }: Context,
  id: string,
  isAfterLoss = true,
): Promise<string> {
  const own = stage.application(app);
  const request = { backup: { id, time: "" }, isAfterLoss, salvages: isAfterLoss, log: own.log };
  const prepared = await volumeHolder(own, app).prepareRestore?.(request);
  return (await prepared?.write(true).then(() => "", messageOf)) ?? "no restore";
}

/** Runs the script of a restore beside the cluster. @param volumes by name, directories in place of its claims */
export function startScript(
  context: Context,
  variables: Readonly<Record<string, string>>,
  changes: Json = {},
  volumes: Readonly<Record<string, string>> = {},
  script = restoreScript,
) {
  const pod = objectAt(mergeJson(podOfCronJob(context, app, "restore"), changes));
  const { child, logFile } = start(context, app, pod, script, variables, volumes);
  const ended = once(child, "exit").then(([code]) => ({
    code: code as number | null,
    log: readFileSync(logFile, "utf8"),
  }));
  return { child, ended };
}

const photos = async (): Promise<void> => {
  for (let index = 0; index < 6; index++)
    await write(pages(app), `photo ${index}`, randomBytes(2 ** 20));
};

export const onePass: Drill<VolumeStage> = {
  name: "one pass",
  description: "a restore into a volume without files downloads each byte once",
  run: async (context) => {
    const { proxy } = context.stage;
    const { id, bytes } = await backedUp(context, photos);
    const files = await filesOf(app);
    for (const isAfterLoss of [true, false]) {
      await loseFiles();
      const before = proxy.downloaded;
      context.check("its error", await dataStep(context, id, isAfterLoss), "");
      const ratio = (proxy.downloaded - before) / bytes;
      context.check(
        `${ratio.toFixed(3)} times the repository is below 1.1`,
        ratio > 0.9 && ratio < 1.1,
        true,
      );
      context.check("files", await filesOf(app), files);
    }
  },
};

export const afterLoss: Drill<VolumeStage> = {
  name: "after a loss",
  description:
    "a volume that has files is never written, and one that is newer than the backup stays",
  run: async (context) => {
    const { id } = await backedUp(context, photos);
    context.check("a volume that equals the backup", await dataStep(context, id), "");
    await write(pages(app), "newer", "of a started application");
    const newer = await filesOf(app);
    const error = await dataStep(context, id);
    context.check(
      "the way on",
      error.endsWith(`hybrid app restore ${app} --at ${id.slice(0, 8)}`) || error,
      true,
    );
    context.check("files", await filesOf(app), newer);
    const variables = { SNAPSHOT: id, OVERWRITE: "always", ONLY_EMPTY: "1" };
    for (const name of ["newer", "photo 1"]) rmSync(`${pages(app)}/${name}`);
    context.check(
      "with a missing file",
      (await startScript(context, variables).ended).code,
      refusalCode,
    );

    await loseFiles();
    const unknown = await startScript(context, { ...variables, SNAPSHOT: "0".repeat(64) }).ended;
    context.check("an unknown snapshot", [unknown.code, await filesOf(app)], [1, [""]]);

    for (const fault of ["rm", "truncate -s 1"]) {
      const script = restoreScript.replace(
        /^download\(\) \{.*;/m,
        `$& find /volumes -name lost+found -prune -o -name 'photo 1' -exec ${fault} {} +;`,
      );
      const end = await startScript(context, variables, {}, {}, script).ended;
      context.check(
        `'${fault}' of a file that restic has written`,
        [end.code, end.log.includes("After the restore"), existsSync(`${volume}/${restoreMarker}`)],
        [refusalCode, true, true],
      );
      await loseFiles();
    }

    const [container = {}] = objectsAt(podOfCronJob(context, app, "restore"), "containers");
    const volumeMounts = [
      ...objectsAt(container, "volumeMounts"),
      { name: "added", mountPath: "/volumes/added" },
    ];
    const added = project(`${volume}-added`, { data: { own: "new" } });
    const withAdded = (more = {}) =>
      startScript(
        context,
        { ...variables, ...more },
        { containers: [{ ...container, volumeMounts }] },
        { added },
      ).ended;
    const { code, log } = await withAdded();
    context.check(
      "a newer volume",
      [code, log.includes("added is newer than the backup"), readdirSync(added)],
      [0, true, ["own"]],
    );
    context.check("the other volume", readdirSync(pages(app)).length, 6);
    context.check(
      "a claim that its backup lacks",
      (await withAdded({ REQUIRED: "1" })).code,
      refusalCode,
    );
    rmSync(added, { recursive: true });
  },
};

export const mountPoint: Drill<VolumeStage> = {
  name: "mount point",
  description: "a restore as root sets the owner and the mode of the top of a volume",
  run: async (context) => {
    const owner = hasUsers() ? 33 : 0;
    const old = project(`${volume}-old`, { data: { file: "text" } });
    await run("chown", [`${owner}:${owner}`, old]);
    chmodSync(old, 0o3750);
    const asRoot = { securityContext: { runAsUser: 0 } };
    const backup = objectAt(mergeJson(podOfCronJob(context, app, "backup"), asRoot));
    const script = textAt([objectsAt(backup, "containers")[0]?.["command"]].flat().at(-1));
    await once(start(context, app, backup, script, {}, { data: old }).child, "exit");
    const data = project(`${volume}-new`, {});
    const { code } = await startScript(context, { OVERWRITE: "always", ONLY_EMPTY: "1" }, asRoot, {
      data,
    }).ended;
    const { uid, gid, mode } = statSync(data);
    context.check(
      "the result",
      [code, uid, gid, mode.toString(8), readdirSync(data)],
      [0, owner, owner, "43750", ["file"]],
    );
    for (const directory of [old, data]) rmSync(directory, { recursive: true });
  },
};

export const interruptedKeep: Drill<VolumeStage> = {
  name: "interrupted restore",
  description:
    "a killed restore that keeps files ends with right ones, and the next command adopts a running Job",
  run: async (context) => {
    const { stage } = context;
    const { id } = await backedUp(context, async () => {
      await photos();
      await write(`${volume}/db`, "ibdata1", randomBytes(2 ** 20));
      await write(`${volume}/linked`, "file", "text");
      await write(volume, "edited", "old");
    });
    const [pack] = await storedObjects(app, `${folderOf(app)}/data`);
    const holdsData = (line: string) => (line.includes(pack?.key ?? "") ? "silence" : undefined);
    /** Leaves what restic does when it is killed: files of their full size, without content. */
    const kill = async (variables: Readonly<Record<string, string>>): Promise<void> => {
      const { child, ended } = startScript(context, { SNAPSHOT: id, ...variables });
      await stage.proxy.during(holdsData, async () => {
        await waitFor(
          () => Promise.resolve(existsSync(`${volume}/db`) && existsSync(pages(app))),
          () => "restic creates no directory",
        );
        child.kill("SIGKILL");
        await ended;
      });
      for (const [directory, name] of [
        [`${volume}/db`, "ibdata1"],
        [pages(app), "photo 2"],
      ] as const)
        await write(directory, name, Buffer.alloc(2 ** 20));
      context.check("the marker", existsSync(`${volume}/${restoreMarker}`), true);
    };
    const repeat = async (
      what: string,
      variables: Readonly<Record<string, string>>,
      files: readonly string[],
    ) => {
      const { code, log } = await startScript(context, { SNAPSHOT: id, ...variables }).ended;
      context.check(what, [code === 0 || log, await filesOf(app)], [true, files]);
    };
    const original = await filesOf(app);
    for (const variables of [{ OVERWRITE: "never" }, { OVERWRITE: "always", ONLY_EMPTY: "1" }]) {
      await loseFiles();
      await kill(variables);
      await repeat(`an empty volume with ${JSON.stringify(variables)}`, variables, original);
    }

    await write(volume, "edited", "the owner's own");
    rmSync(`${volume}/linked`, { recursive: true });
    symlinkSync("db", `${volume}/linked`);
    const expected = await filesOf(app);
    const lose = (): void => {
      for (const lost of [pages(app), `${volume}/db`]) rmSync(lost, { recursive: true });
    };
    lose();
    await kill({ OVERWRITE: "never" });
    await backUpVolumes(stage.application(app));
    context.check(
      "the marker in a backup",
      (await restic(app, "ls", "latest")).includes(restoreMarker),
      false,
    );
    const [pod, asClaim] = [
      podOfCronJob(context, app, "backup"),
      { NAME: "data", SERIES: "claim" },
    ];
    await once(start(context, app, pod, claimBackupScript, asClaim).child, "exit");
    context.check(
      "the backup of such a claim is incomplete",
      (await restic(app, "snapshots", "--host", "claim", "--tag", "failed")).includes(
        "/volumes/data",
      ),
      true,
    );
    await repeat("a volume with other files", { OVERWRITE: "never" }, expected);

    lose();
    await kill({ OVERWRITE: "never", RESTORE: "skipped" });
    await write(pages(app), "photo 2", "the application has run since");
    const later = { SNAPSHOT: id, OVERWRITE: "never" };
    const codes = [(await startScript(context, later).ended).code];
    codes.push((await startScript(context, later).ended).code);
    context.check(
      "the marker of another restore warns once, and changes no file",
      [codes, readFileSync(`${pages(app)}/photo 2`, "utf8")],
      [[refusalCode, 0], "the application has run since"],
    );

    lose();
    const { restore, runsWith } = commands(context, app);
    const line = ["app", "restore", app, "--at", id, "--replace"];
    await stage.proxy.during(
      (request) => (existsSync(`${volume}/${restoreMarker}`) ? holdsData(request) : undefined),
      () => stage.hybrid(line, { after: "restoring snapshot", keys: "\u0003" }),
    );
    const output = await restore(0);
    context.check(
      "the plain command adopts the Job",
      output.includes("continuing with the Job") || output,
      true,
    );
    await runsWith("its files are those of the first command's backup", original);
  },
};
