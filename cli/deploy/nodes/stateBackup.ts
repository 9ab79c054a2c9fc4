import { messageOf } from "../../../base/messageOf";
import { backUpStateNow } from "../../backups/state/backUp";
import { stackSettings } from "../../backups/state/destinations";
import { hasSettings } from "../../backups/state/settings";
import type { StackContext } from "../../stack/context";

/** Backs up the state. A failure is only a warning: the remote may be at the site that needs the repair. */
export async function backUpState(context: StackContext, timeoutSeconds = 120): Promise<void> {
  const { directory, stack, progress, interruption } = context;
  if (stack === "lab" && !hasSettings(directory)) return;
  progress.say("backing up the state …");
  const indented = (line: string): void => {
    progress.say(`  ${line}`);
  };
  let timeout: AbortSignal | undefined;
  try {
    // Without valid settings, nothing is installed.
    await stackSettings(directory, stack, "backup");
    await context.prepare({ tools: ["rclone"] });
    timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
    await backUpStateNow(context, {
      log: indented,
      signal: AbortSignal.any([interruption, timeout]),
    });
  } catch (error) {
    const cause = timeout?.aborted ? `it took more than ${timeoutSeconds} s` : messageOf(error);
    progress.say(
      `warning: the state is not backed up: ${interruption.aborted ? "interrupted" : cause}`,
    );
    progress.say(`To try again: hybrid state backup --stack ${stack}`);
  }
}
