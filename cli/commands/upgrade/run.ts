import { shellWord } from "../../../base/shell";
import { refuseWithJournal, refuseWithRecord } from "../../backups/loss/unfinished";
import { openNodes } from "../../deploy/nodes/context";
import { Journal } from "../../deploy/nodes/upgradeJournal";
import type { Invocation } from "../../stack/command";
import { abandon } from "./earlierRun";
import { upgrade } from "./upgrade";

type Options = Readonly<Record<"yes" | "gpu" | "abandon", boolean>>;

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { stack, options, interruption, progress } = invocation;
  refuseWithJournal(invocation);
  interruption.addEventListener("abort", () => {
    progress.say("\nstopping; an installation or update that has started ends first …");
  });
  progress.say(`reading the stack ${stack} and its cluster …`);
  try {
    const context = await openNodes(invocation, `hybrid upgrade --stack ${shellWord(stack)}`);
    await refuseWithRecord(invocation, context.cluster);
    const journal = await Journal.read(context.cluster);
    await context.cluster.announce();
    await (options.abandon ? abandon(context, journal) : upgrade(context, journal, options));
  } catch (error) {
    if (!interruption.aborted) throw error;
    throw new Error("Interrupted. The same command continues the upgrade.", { cause: error });
  }
  return 0;
}
