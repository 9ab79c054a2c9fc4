import { readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../../../base/root";
import type { DaemonStage } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { runCommands } from "../../harness/runbooks/runCommands";
import { stateRestore } from "../../harness/runbooks/services";
import * as state from "./stage";

const { backends, places, stackFile } = state;

export const totalLoss: Drill<DaemonStage> = {
  name: "total loss",
  description: "a backup restores the state and the stack file on another backend",
  run: async (context) => {
    const first = await state.decryptedState();
    await context.step("from files to S3, with a bucket as the remote", async () => {
      const text = readFileSync(stackFile, "utf8");
      context.check("exit code of the backup", (await state.backUp("store:drill/backups")).code, 0);
      state.loseEverything();
      process.env["PULUMI_BACKEND_URL"] = backends.s3;
      const restored = await state.restore("--remote", "store:drill/backups");
      context.check("exit code of the restore", [restored.code, restored.stderr], [0, ""]);
      context.check("resources and secrets", await state.decryptedState(), first);
      context.check("stack file", readFileSync(stackFile, "utf8"), text);
    });
    await state.backUp();
    const TIME = new Date().toISOString();
    await state.deploy("second");
    const second = await state.decryptedState();
    await state.backUp();
    const variables = {
      START: path.join(root, "start.js"),
      REMOTE: places.remote,
      IDENTITY: places.identity,
      TIME,
      STACK: "prod",
      BACKUP: state.backups().at(-1) ?? "",
    };
    await context.step("from S3 to files by the runbook, to an earlier time", async () => {
      state.loseEverything();
      process.env["PULUMI_BACKEND_URL"] = backends.files;
      const list = await runCommands(stateRestore.list, variables);
      context.check("backups in the list", list.split("\n").length, 2);
      await runCommands(stateRestore.restore, variables);
      context.check("resources and secrets", await state.decryptedState(), first);
      await runCommands(stateRestore.check, variables);
    });
    await context.step("by hand, without the backup program", async () => {
      state.loseEverything();
      await runCommands(stateRestore.stackFileByHand, variables);
      await runCommands(stateRestore.stateByHand, variables);
      context.check("resources and secrets", await state.decryptedState(), second);
    });
  },
};
