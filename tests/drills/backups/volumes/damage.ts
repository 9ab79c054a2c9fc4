import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { verifiedFolder } from "../../../../platform/backups/model/server";
import { options } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import {
  addSnapshot,
  appBackups,
  flipBit,
  folderOf,
  putObject,
  restic,
} from "../../grounds/daemons/volumes/bucket";
import { commands, type Context, filesOf, pages, write } from "./owner";
import { storedKeys } from "./sample";
import type { VolumeStage } from "./stage";

const agesIn = async (app: string): Promise<readonly string[]> =>
  (await restic(app, "snapshots")).match(/age--?\d+/g) ?? [];

/** The bucket serves the small files and no pack, as for an archive class or at a limit of downloads. */
async function refusedDownloads(context: Context): Promise<void> {
  const { stage } = context;
  const before = await storedKeys();
  const bucket = `${appBackups.endpoint}drill/apps`;
  await stage.proxy.during(
    (line) => (/^GET .*\/data\/../.test(line) ? 403 : undefined),
    async () => {
      context.check("the doctor after refused downloads", await stage.maintain("report"), [
        `report: the bucket ${bucket} failed a request during the verification`,
      ]);
      const output = await commands(context, "report").backUp(1, "--repair", "--yes");
      context.check(
        "the repair names it",
        output.includes(`The bucket ${bucket} has failed`),
        true,
      );
    },
  );
  context.check("nothing in the bucket has changed", await storedKeys(), before);
}

export const damage: Drill<VolumeStage> = {
  name: "damage and retention",
  description:
    "a refused download is no damage; a flipped bit is, and keeps only its own repository from expiring",
  run: async (context) => {
    const { stage } = context;
    const { backUp, restore, runsWith } = commands(context, "report");
    await write(pages("report"), "table", randomBytes(2 ** 20));
    const files = await filesOf("report");
    await backUp();
    await context.eventually("doctor", "ok", () => stage.doctor("report"));
    context.check("doctor after three days", await stage.doctor("report", 3), "problem");
    for (const days of [32, 31]) await addSnapshot("report", days);
    await refusedDownloads(context);
    // No application has this repository any more. Its last snapshot was dated 99 days ahead, which have passed.
    await restic("removed", "init");
    for (const days of [140, 135, 100]) await addSnapshot("removed", days);
    await addSnapshot("removed", 1, 100);

    const part = await flipBit("report");
    await putObject(`${folderOf("report")}/snapshots/${"0".repeat(64)}`, randomBytes(300));
    await putObject(`apps/${verifiedFolder}/report`, String(part - 1));
    const damaged = ["report: its backups are damaged"];
    context.check("the doctor after the maintenance", await stage.maintain(), damaged);
    if (options.soak) context.check("after the next night", await stage.maintain(), damaged);
    context.check("its old snapshots stay", await agesIn("report"), ["age-32", "age-31"]);
    context.check("those of the other", await agesIn("removed"), ["age-135", "age-100", "age-1"]);
    const refusal = await restore(1, ["--replace"]);
    context.check("the restore reports it", refusal.includes("verifying the backup failed"), true);
    await runsWith("it changes nothing", files);

    await backUp(0, "--repair", "--yes");
    context.check("the doctor after the repair", await stage.findings(), []);
    context.check("after the next maintenance", await stage.maintain(), []);
    context.check("the snapshot that covers the start of the 30 days", await agesIn("report"), [
      "age-31",
    ]);
    rmSync(pages("report"), { recursive: true });
    await restore(0);
    await runsWith("an empty volume is restored", files);
  },
};
