import { messageOf } from "../../../config/messageOf";
import { stackSettings } from "../../backups/state/destinations";
import { hasSettings } from "../../backups/state/settings";
import { backUpStateNow } from "../../backups/state/backUp";
import { thisMachine } from "../../base/machine";
import { openContext } from "../../stack/openContext";
import { installTools } from "../../base/tools/ensureTools";
import type { StackRequest } from "../../stack/cluster/administrator";

/** Backs up the state. A failure is only a warning: the remote may be at the site that needs the repair. */
export async function backUpState(
  { name, log, signal }: StackRequest,
  timeoutSeconds = 120,
): Promise<void> {
  const directory = process.cwd();
  if (name === "lab" && !hasSettings(directory)) return;
  log("backing up the state …");
  const indented = (line: string): void => {
    log(`  ${line}`);
  };
  let timeout: AbortSignal | undefined;
  try {
    // Without valid settings, nothing is installed.
    await stackSettings(directory, name, "backup");
    await installTools(["rclone"], signal);
    timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
    const context = openContext({ directory, stack: name, interruption: signal }, thisMachine);
    await backUpStateNow(context, { log: indented, signal: AbortSignal.any([signal, timeout]) });
  } catch (error) {
    const cause = timeout?.aborted ? `it took more than ${timeoutSeconds} s` : messageOf(error);
    log(`warning: the state is not backed up: ${signal.aborted ? "interrupted" : cause}`);
    log(`To try again: hybrid state backup --stack ${name}`);
  }
}
