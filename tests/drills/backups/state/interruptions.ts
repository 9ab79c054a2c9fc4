import { rmSync } from "node:fs";
import type { DaemonStage } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import * as state from "./stage";

const up = ["pulumi", "up", "--non-interactive", "--stack", "prod", "--yes", "--skip-preview"];
const slowUp = ["env", "DRILL_SECONDS=900", ...up];
const held = /is being changed:\n {2}\S+@\S+ \(pid \d+\) since .*pulumi cancel --yes prod/s;

export const busy: Drill<DaemonStage> = {
  name: "busy stack",
  description: "a stack that a run holds is neither backed up nor restored",
  run: async (context) => {
    const before = state.backups();
    await context.step("during 'pulumi up'", () =>
      state.killDuring(slowUp, async (group) => {
        if (state.lockHolder() === undefined) return undefined;
        context.check(
          "the backup names the holder",
          held.test((await state.backUp()).stderr),
          true,
        );
        const { stderr } = await state.restore();
        context.check("restore", stderr.includes("locked by a run that may still be active"), true);
        return group;
      }),
    );
    await context.step("after the run was killed", async () => {
      context.check("exit code of a backup", (await state.backUp()).code, 1);
      context.check("backups", state.backups(), before);
      await state.pulumi("cancel", "--yes", "prod");
      context.check("exit code after 'pulumi cancel'", (await state.backUp()).code, 0);
    });
  },
};

export const killed: Drill<DaemonStage> = {
  name: "killed",
  description: "a killed backup loses no earlier one, and a killed restore succeeds when repeated",
  run: async (context) => {
    await context.step("backup, killed before it has verified the upload", async () => {
      const before = state.backups();
      // The limit holds the transfer open.
      await state.killDuring(["env", "RCLONE_BWLIMIT=1K", ...state.backupCommand()], (group) =>
        state.hasUnverifiedBackup() ? group : undefined,
      );
      context.check("backups", state.backups(), before);
      context.check("exit code of the next backup", (await state.backUp()).code, 0);
    });
    await context.step("restore, after a kill while the engine created the stack", async () => {
      const expected = await state.decryptedState();
      // That moment is too short for a kill. It leaves a lock without a stack, which `pulumi cancel` cannot remove.
      await state.killDuring(slowUp, (group) => state.lockHolder() && group);
      rmSync(`${state.places.backend}/.pulumi/stacks`, { recursive: true });
      rmSync(state.stackFile);
      context.check("the lock stays", state.lockHolder() !== undefined, true);
      const { code, stderr } = await state.restore();
      context.check("exit code of the restore", [code, stderr], [0, ""]);
      context.check("resources and secrets", await state.decryptedState(), expected);
      context.check("holder of the stack", state.lockHolder(), undefined);
    });
  },
};
