import { shellWord } from "../../../base/shell";
import { refuseWithJournal, refuseWithRecord } from "../../backups/loss/unfinished";
import { openNodes } from "../../deploy/nodes/context";
import type { Invocation } from "../../stack/command";
import { replaceNode } from "./replaceNode";
import { type ReplaceOptions, switchesOf } from "./switches";

export async function run(invocation: Invocation<ReplaceOptions>): Promise<number> {
  const { stack, args, options, progress } = invocation;
  const [nodeName = ""] = args;
  const words = [nodeName, "--stack", stack, ...switchesOf(options).map(({ flag }) => flag)];
  refuseWithJournal(invocation);
  progress.say(`checking the stack ${stack} …`);
  const command = `hybrid replace-node ${words.map(shellWord).join(" ")}`;
  const context = await openNodes(invocation, command);
  await refuseWithRecord(invocation, context.cluster);
  await replaceNode(context, nodeName, options);
  return 0;
}
