import { PulumiCli } from "../../../config/pulumi/cli";
import type { ExportedState } from "../../../config/pulumi/state";
import { incompleteResources, readIncomplete } from "../recovery/incomplete";
import type { UpContext } from "./context";

/**
 * Reads the resources whose last change has failed halfway, so that the preview shows what they lack. A failure
 * does not stop the run: a refresh uses the token in the state, which this run may replace.
 *
 * @returns whether the state may have changed
 */
export async function refreshIncomplete(
  { directory, stack, progress }: UpContext,
  state: ExportedState,
): Promise<boolean> {
  const incomplete = incompleteResources(state);
  if (incomplete.length === 0) return false;
  const pulumi = new PulumiCli({ stack, cwd: directory, interrupts: "program" });
  const problem = await progress.phase("reading what a failed run has left", () =>
    readIncomplete(pulumi, incomplete, (line) => {
      progress.say(line);
    }),
  );
  if (problem !== undefined) progress.say(`warning: ${problem}`);
  return true;
}
