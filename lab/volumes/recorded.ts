import { readFileSync, writeFileSync } from "node:fs";
import { run } from "../daemons/command";
import { claimDirectory, giveTo } from "../daemons/container";
import type { Drill, DrillContext } from "../drills/drill";
import { download, recordedBackups, upload } from "./recordedBucket";
import type { VolumeStage } from "./stage";

const app = "wiki";
const folder = `apps/${app}`;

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

export const recordTo = (directory: string): Drill<VolumeStage> => ({
  name: "record",
  description: `a backup of two volumes is written to ${directory}`,
  run: async (context) => {
    await inVolumes(writeSamples);
    await giveTo(1000, claimDirectory(app, ""));
    await hybridApp(context, "backup");
    await download(folder, `${directory}/bucket`);
    writeFileSync(`${directory}/volumes.txt`, await listing());
  },
});

export const recorded: Drill<VolumeStage> = {
  name: "recorded backup",
  description: "empty volumes are restored from a repository of 0.3.0, which takes the next backup",
  run: async (context) => {
    await upload(`${recordedBackups}/bucket/${folder}`, folder);
    await inVolumes(`${findAll} -delete`);
    await hybridApp(context, "restore");
    const expected = readFileSync(`${recordedBackups}/volumes.txt`, "utf8");
    context.check("names, modes, times, links and contents", await listing(), expected);
    await hybridApp(context, "backup");
  },
};
