import type { Invocation } from "../../stack/command";
import { withStack } from "../../stack/cluster/administrator";
import { refuseWithJournal, refuseWithRecord } from "../../backups/loss/unfinished";
import { shellWord } from "../../base/terminal/shell";
import { abandon } from "./earlierRun";
import { Journal } from "../../deploy/nodes/upgradeJournal";
import { upgrade } from "./upgrade";

type Options = Readonly<Record<"yes" | "gpu" | "abandon" | "verbose", boolean>>;

export async function run({
  stack: name,
  options,
  interruption: signal,
}: Pick<Invocation<Options>, "stack" | "options" | "interruption">): Promise<number> {
  refuseWithJournal({ directory: ".", stack: name });
  const command = `hybrid upgrade --stack ${shellWord(name)}`;
  const request = { name, signal, command, log: console.log, isVerbose: options.verbose };
  signal.addEventListener("abort", () => {
    console.log("\nstopping; an installation or update that has started ends first …");
  });
  console.log(`reading the stack ${name} and its cluster …`);
  try {
    await withStack(request, async (stack) => {
      await refuseWithRecord(name, stack.api);
      const journal = await Journal.read(stack.api);
      await (options.abandon ? abandon(stack, journal) : upgrade(stack, journal, options));
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new Error("Interrupted. The same command continues the upgrade.", { cause: error });
  }
  return 0;
}
