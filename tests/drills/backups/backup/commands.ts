import { scratchClaim } from "../../../../cli/backups/data/testRecord";
import { type Json, numberAt, objectsAt, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { program } from "../../../../base/root";
import type { Drill } from "../../harness/drill";
import { type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { storageClass } from "../../grounds/realNode/volumes";
import { renderProgram } from "../../grounds/program";
import { type Data, files, objects, rows } from "./data";
import { directory, hybrid, secrets, sections, variables } from "./stack";

/* The commands, with the application `wiki`. Each part needs `setup`, and the first one here. */

const partsOf = (context: Context): readonly Data[] => [
  files(context, "wiki", "deployment/wiki", "/data"),
  rows(context, "wiki", "deployment/wiki"),
  objects(context, "wiki", "bucket-credentials", "app-wiki"),
];

const readAll = (context: Context): Promise<readonly string[]> =>
  Promise.all(partsOf(context).map(({ read }) => read()));

const has = (context: Context, what: string, expected: readonly string[]): Promise<void> =>
  context.eventually(what, expected, () => readAll(context), 120);

const inWiki = (context: Context, script: string): Promise<string> =>
  shellOf(context, "wiki", "deployment/wiki")(script);

/** Changes a file and a row. @returns all data afterwards */
async function edit(context: Context, text: string): Promise<readonly string[]> {
  const sql = `psql -qc "UPDATE notes SET text = '${text}' WHERE id = 1"`;
  context.check(
    `writes '${text}'`,
    await inWiki(context, `echo ${text} >/data/edited && ${sql}`),
    "",
  );
  return readAll(context);
}

/** The lines of progress precede it. */
const jsonIn = (output: string): Json =>
  JSON.parse(/^\{\n[^]*^\}/m.exec(output)?.[0] ?? "null") as Json;

const listing: Drill<RealNodeStage> = {
  name: "commands: list",
  description: "`hybrid backups` has the age and size of each part that `hybrid backup` has taken",
  run: async (context) => {
    if ((await inWiki(context, "ls /data/pages")).includes("No such file"))
      for (const { name, write } of partsOf(context))
        await context.eventually(`writes the ${name}`, "", write);
    const start = new Date().toISOString();
    await hybrid(context, "backup wiki");
    const listed = objectsAt(jsonIn(await hybrid(context, "backups wiki --json")), "data").map(
      (part) => {
        const newest = objectsAt(part, "backups").at(-1);
        return `${textAt(part, "kind")} ${String(textAt(newest, "time") > start && numberAt(newest, "sizeBytes") > 2 ** 20)}`;
      },
    );
    context.check("parts with a new backup of some MiB", listed.sort(), [
      "bucket true",
      "database true",
      "volumes true",
    ]);
  },
};

async function backupsInStatus(context: Context): Promise<readonly string[]> {
  // The drill has no charts, so the platform is missing.
  const report = jsonIn(await hybrid(context, "status --json", 1));
  const wiki = objectsAt(report, "applications").find(({ name }) => name === "wiki");
  const parts = objectsAt(wiki, "backups").map(
    (one) => `${textAt(one, "kind")} ${textAt(one, "state")} ${String("time" in one)}`,
  );
  return [textAt(wiki, "state"), ...parts.filter((one) => !one.startsWith("bucket"))];
}

const failure: Drill<RealNodeStage> = {
  name: "commands: failure",
  description: "a failed backup stops no other, and `hybrid status` shows it until the next one",
  run: async (context) => {
    await inWiki(context, "echo >/data/unreadable && chmod 0 /data/unreadable");
    const output = await hybrid(context, "backup wiki", 1);
    context.check("the results", output.match(/\w+ of wiki: (backed up|FAILED)/g)?.sort(), [
      "bucket of wiki: backed up",
      "database of wiki: backed up",
      "volumes of wiki: FAILED",
    ]);
    context.check("the cause", output.includes("unreadable: permission denied"), true);
    const database = "database continuous true";
    context.check("the status", await backupsInStatus(context), [
      "degraded",
      "volumes failed true",
      database,
    ]);
    await inWiki(context, "rm -f /data/unreadable");
    await hybrid(context, "app backup wiki");
    context.check("the status afterwards", await backupsInStatus(context), [
      "ready",
      "volumes ok true",
      database,
    ]);
  },
};

const scratch: Drill<RealNodeStage> = {
  name: "commands: test",
  description: "a test restores each part beside the data, and leaves no disk, also after Ctrl-C",
  run: async (context) => {
    const { stage } = context;
    await stage.kubectl("delete", "storageclass", storageClass.metadata.name);
    await stage.apply([{ ...storageClass, reclaimPolicy: "Retain" }]);
    const disks = () => stage.kubectl("get", "pv,pvc", "-A", "-o=name");
    const [before, data] = [await disks(), await readAll(context)];
    const policy = `-o=jsonpath={.items[?(@.spec.claimRef.name=="${scratchClaim}")].spec.persistentVolumeReclaimPolicy}`;
    await hybrid(context, "backup --test wiki --verbose", 130, {
      "into a scratch volume": async (command) => {
        await context.eventually("the scratch disk", "Retain", () =>
          stage.kubectl("get", "pv", policy),
        );
        command.stdin?.write("\u0003");
      },
    });
    context.check("disks after Ctrl-C", await disks(), before);
    const output = await hybrid(context, "backup --test wiki");
    for (const part of ["volumes", "database"])
      context.check(
        `the result for the ${part}`,
        output.includes(`${part} of wiki: restored and verified`),
        true,
      );
    await context.eventually("disks after the test", before, disks);
    await has(context, "the data", data);
  },
};

async function deployWiki({ stage }: Context, stopped: boolean): Promise<void> {
  const apps = sections.apps.map((app) => ({ ...app, stopped }));
  const ofWiki = (await renderProgram({ ...sections, apps }, { secrets })).objectsOf("apps");
  await stage.apply(ofWiki.filter(({ kind }) => kind === "Deployment" || kind === "CronJob"));
}

const update: Drill<RealNodeStage> = {
  name: "commands: update",
  description:
    "an application without a pod is backed up before its new version, and the printed steps take it back",
  run: async (context) => {
    const { stage } = context;
    const env = { ...process.env, ...variables, KUBECONFIG: "/nonexistent" };
    const scale = (replicas: number) =>
      stage.kubectl("scale", "-n", "wiki", "deployment/wiki", `--replicas=${replicas}`);
    const hasNoPod = () =>
      context.eventually("pods of wiki", "", () =>
        stage.kubectl("get", "pods", "-n", "wiki", "-o=name", "-l", "app.kubernetes.io/name=wiki"),
      );
    const old = await edit(context, "old");
    await scale(0);
    await hasNoPod();
    const args = [...program("tests/drills/backups/backup/beforeUpdate.ts"), stage.kubeconfigFile];
    const { code, output } = await run(process.execPath, args, { cwd: directory, env });
    console.log(output.replaceAll(/^/gm, "    | "));
    context.check("exit code of the backup", code, 0);
    await scale(1);
    await has(context, "the data", old);
    await edit(context, "migrated");
    await deployWiki(context, true);
    await hybrid(context, /2\. hybrid (.*)/.exec(output)?.[1] ?? "no way back");
    await hasNoPod();
    await deployWiki(context, false);
    await has(context, "the data after the three steps", old);
  },
};

export const commands = [listing, scratch, update, failure];
