import { exitCodes } from "../../base/command/exitCodes";
import { findVersions } from "../../deploy/versions/findVersions";
import { OfflineError } from "../../deploy/versions/lookUp";
import type { Invocation } from "../../stack/command";
import { refuseLab } from "../../stack/refuseLab";
import { outdatedReport } from "./report";

export async function run(invocation: Invocation<{ readonly json: boolean }>): Promise<number> {
  const { args, options, terminal } = invocation;
  refuseLab(invocation.stack);
  try {
    const results = (await findVersions(invocation, args)).map(({ result }) => result);
    if (options.json) terminal.json(results);
    else terminal.print(outdatedReport(results));
    const isComplete = results.every((result) => result.state !== "unknown");
    return isComplete ? exitCodes.success : exitCodes.incomplete;
  } catch (error) {
    if (!(error instanceof OfflineError)) throw error;
    terminal.note(error.message);
    return exitCodes.incomplete;
  }
}
