import { messageOf } from "../../../../base/messageOf";
import { containerCommands, hasUsers } from "../../grounds/daemons/container";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { resticProgram } from "../../grounds/daemons/volumes/kubelet";
import { confirmedBackups, oneRun } from "./contract";
import { disturbances } from "./disturbances";
import { deployAndBackUp, type Ground, LostHome, type Saved, type Scenario } from "./home";

export const scenarios: readonly Scenario[] = [confirmedBackups, ...disturbances, oneRun];

export const missingForRestore = (): readonly string[] => [
  ...missingPrerequisites({
    commands: { ...containerCommands, rclone: "rclone", jq: "jq", python3: "python3" },
    programs: [resticProgram, "gofakes3", "pulumi", "kube-apiserver", "talosctl", "kubectl"],
  }),
  ...(process.platform !== "linux" || (process.getuid?.() === 0 && hasUsers())
    ? []
    : ["files of several users: not allowed here; run as root"]),
];

/** The first drill that runs deploys the cluster. Each starts with a loss, so an error in one does not stop the next. */
export function drillsOn(shared: Ground): readonly Drill[] {
  let saved: Saved | undefined;
  return scenarios.map(({ name, description, run }) => ({
    name,
    description,
    run: async (context) => {
      const ground = { ...shared, context };
      saved ??= await deployAndBackUp(ground);
      const home = new LostHome(ground, saved);
      await context.step("the VM and its disks are lost", () => home.burn());
      await run(home).catch((error: unknown) => {
        context.check("the scenario reaches its end", messageOf(error), true);
      });
      await home.killCommands();
    },
  }));
}
