import { incompleteResources, readIncomplete } from "../recovery/incomplete";
import type { UpContext } from "./context";

/**
 * Reads the resources whose last change has failed halfway, so that the preview shows what they lack. A failure
 * does not stop the run: a refresh uses the token in the state, which this run may replace.
 */
export async function refreshIncomplete({ state, pulumi, progress }: UpContext): Promise<void> {
  const incomplete = incompleteResources(await state.overview());
  if (incomplete.length === 0) return;
  const problem = await progress.phase("reading what a failed run has left", () =>
    readIncomplete(pulumi.with({ interrupts: "program" }), incomplete, progress.say),
  );
  if (problem !== undefined) progress.say(`warning: ${problem}`);
}
