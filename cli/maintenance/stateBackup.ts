import { messageOf } from "../../config/messageOf";
import { PulumiCli } from "../../config/pulumi/cli";
import { backUp } from "../backup/backUp";
import { Remote } from "../backup/remote";
import { hasSettings, loadSettings } from "../backup/settings";
import { installTools } from "../tools/ensureTools";
import type { StackRequest } from "./stack";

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
    const settings = await loadSettings(directory, {}, "backup");
    await installTools(["rclone"], signal);
    timeout = AbortSignal.timeout(timeoutSeconds * 1_000);
    const remote = new Remote(settings.remote, AbortSignal.any([signal, timeout]));
    await backUp({ pulumi: new PulumiCli(), remote, settings, directory, log: indented }, name);
  } catch (error) {
    const cause = timeout?.aborted ? `it took more than ${timeoutSeconds} s` : messageOf(error);
    log(`warning: the state is not backed up: ${signal.aborted ? "interrupted" : cause}`);
    log(`To try again: hybrid state backup --stack ${name}`);
  }
}
