import { messageOf } from "../../config/messageOf";
import { backUp } from "../backup/backUp";
import { pulumiCli } from "../backup/pulumiCli";
import { Remote } from "../backup/remote";
import { hasSettings, loadSettings } from "../backup/settings";
import type { StackRequest } from "./stack";

/** Backs up the state. A failure is only a warning, because it must not prevent a repair. */
export async function backUpState({ name, log }: StackRequest): Promise<void> {
  const directory = process.cwd();
  // The lab has none.
  if (!hasSettings(directory)) return;
  log("backing up the state …");
  try {
    const settings = await loadSettings(directory, {}, "backup");
    const remote = new Remote(settings.remote);
    const indented = (line: string): void => {
      log(`  ${line}`);
    };
    await backUp({ pulumi: pulumiCli, remote, settings, directory, log: indented }, name);
  } catch (error) {
    log(`warning: the state is not backed up. ${messageOf(error)}`);
    log(`After the fix: hybrid state backup --stack ${name}`);
  }
}
