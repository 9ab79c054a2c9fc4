import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { verifiedFolder } from "../../config/backups/server";
import { options } from "../daemons/run";
import type { Drill } from "../drills/drill";
import { addSnapshot, flipBit, folderOf, putObject, restic } from "./bucket";
import { commands, filesOf, pages, write } from "./owner";
import type { VolumeStage } from "./stage";

const agesIn = async (app: string): Promise<readonly string[]> =>
  (await restic(app, "snapshots")).match(/age--?\d+/g) ?? [];

export const damage: Drill<VolumeStage> = {
  name: "damage and retention",
  description:
    "a flipped bit is reported until the repair, and keeps only its own repository from expiring",
  run: async (context) => {
    const { stage } = context;
    const { backUp, restore, runsWith } = commands(context, "report");
    await write(pages("report"), "table", randomBytes(2 ** 20));
    const files = await filesOf("report");
    await backUp();
    await context.eventually("doctor", "ok", () => stage.doctor("report"));
    context.check("doctor after three days", await stage.doctor("report", 3), "problem");
    for (const days of [32, 31]) await addSnapshot("report", days);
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
    const refusal = await restore(1, ["latest", "1"]);
    context.check("the restore reports it", refusal.includes("verifying the backup failed"), true);
    await runsWith("it changes nothing", files);

    await backUp(0, "1");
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
