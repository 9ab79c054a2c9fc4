import type { Invocation } from "../../stack/command";
import { withStack } from "../../stack/cluster/administrator";
import { refuseWithJournal, refuseWithRecord } from "../../backups/loss/unfinished";
import { shellWord } from "../../base/terminal/shell";
import { replaceNode } from "./replaceNode";
import { type Options, switchesOf } from "./switches";

export async function run({
  stack: name,
  args: [nodeName = ""],
  options,
  interruption: signal,
}: Pick<Invocation<Options>, "stack" | "args" | "options" | "interruption">): Promise<number> {
  const request = {
    nodeName,
    isConfirmed: options.yes,
    isLost: options.lost,
    deletesData: options.deleteData,
    resetsGpu: options.gpu,
  };
  const words = [nodeName, "--stack", name, ...switchesOf(options).map(({ flag }) => flag)];
  refuseWithJournal({ directory: ".", stack: name });
  const command = `hybrid replace-node ${words.map(shellWord).join(" ")}`;
  console.log(`checking the stack ${name} …`);
  await withStack(
    { name, command, signal, log: console.log, isVerbose: options.verbose },
    async (stack) => {
      await refuseWithRecord(name, stack.api);
      await replaceNode(stack, request);
    },
  );
  return 0;
}
