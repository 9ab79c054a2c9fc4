import { readFileSync, writeFileSync } from "node:fs";
import { run } from "../daemons/command";
import { claimDirectory, giveTo } from "../daemons/container";
import { password } from "../daemons/renderedApp";
import type { Drill, DrillContext } from "../drills/drill";
import { addSnapshot, folderOf, putObject, restic, resticIn, storedObjects } from "./bucket";
import { download, recordedBy, upload } from "./recordedBucket";
import type { VolumeStage } from "./stage";

const app = "wiki";
const oldFolder = `apps/${app}`;

const inVolumes = (script: string): Promise<string> =>
  run("sh", ["-ec", `mkdir -p "$0/data" "$0/config"; cd "$0"; ${script}`, claimDirectory(app, "")]);

const findAll = "find data config -mindepth 1 ! -name lost+found";

/** Without owners: a drill that does not run as root has one user. */
const listing = (): Promise<string> =>
  inVolumes(`${findAll} -printf '%p %M %T@ [%l]\\n' -type f -exec sha256sum {} + | LC_ALL=C sort`);

const writeSamples = `mkdir -p 'data/my pages/empty'
head -c 20000 /dev/urandom >'data/my pages/photo'
echo text >'data/my pages/Ärger.md'
ln -s 'my pages/photo' data/latest
install -m 755 /dev/null data/hook
(umask 077; echo 'debug = false' >config/app.ini)`;

async function hybridApp(context: DrillContext<VolumeStage>, verb: string): Promise<void> {
  const { code, output } = await context.stage.run("cli/main.ts", ["app", verb, app]);
  context.check(`hybrid app ${verb}`, code === 0 ? 0 : output, 0);
}

async function restores(context: DrillContext<VolumeStage>, recording: string): Promise<void> {
  await inVolumes(`${findAll} -delete`);
  await hybridApp(context, "restore");
  const expected = readFileSync(`${recording}/volumes.txt`, "utf8");
  context.check("names, modes, times, links and contents", await listing(), expected);
}

export const recordTo = (directory: string): Drill<VolumeStage> => ({
  name: "record",
  description: `a backup of two volumes is written to ${directory}`,
  run: async (context) => {
    await inVolumes(writeSamples);
    await giveTo(1000, claimDirectory(app, ""));
    await hybridApp(context, "backup");
    await download(folderOf(app), `${directory}/bucket`);
    writeFileSync(`${directory}/volumes.txt`, await listing());
  },
});

export const recorded: Drill<VolumeStage> = {
  name: "recorded backup",
  description:
    "repositories of 0.3.0 and 0.4.0 restore empty volumes; the first stays as it is, until a backup of 0.4.0 succeeds it",
  run: async (context) => {
    const { stage } = context;
    await upload(`${recordedBy("0.3.0")}/bucket/${oldFolder}`, oldFolder);
    const stored = () =>
      storedObjects(app, oldFolder).then((all) => all.map(({ key }) => key).toSorted());
    const before = await stored();
    await restores(context, recordedBy("0.3.0"));
    await upload(`${recordedBy("0.4.0")}/bucket/${folderOf(app)}`, folderOf(app));
    await restores(context, recordedBy("0.4.0"));
    await hybridApp(context, "backup");
    context.check("faults of the maintenance", await stage.maintain(), []);
    context.check("the old repository", await stored(), before);

    const oldApp = "apps/shop";
    const old = (...args: readonly string[]) => resticIn(oldApp, password, ...args);
    await old("init");
    await old("backup", "--host=app", "--time=2020-01-01 03:13:00", "--tag=age-old", "/etc/hosts");
    for (const { key, content } of await storedObjects("shop", `${oldApp}/snapshots`)) {
      await putObject(key, content, new Date("2020-01-01T03:13:00Z"));
    }
    await restic("shop", "init");
    await addSnapshot("shop", 0);
    await stage.maintain();
    context.check(
      "the last old backup beside a new one",
      (await old("snapshots")).match(/age-old/g),
      ["age-old"],
    );
    await addSnapshot("shop", 31);
    context.check("faults of the maintenance", await stage.maintain(), []);
    context.check(
      "beside one that is older than the retention",
      await old("snapshots", "--json"),
      "[]\n",
    );
  },
};
