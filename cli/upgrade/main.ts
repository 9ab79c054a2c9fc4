import { parseArgs } from "node:util";
import { command } from "../shared/command";
import { withStack } from "../maintenance/stack";
import { abandon } from "./earlierRun";
import { Journal } from "./journal";
import { upgrade } from "./upgrade";

/* `make upgrade STACK=prod` brings the nodes to the versions and the Talos extensions of the stack file. */

const flag = { type: "boolean", default: false } as const;

command(async (signal) => {
  const options = { yes: flag, gpu: flag, abandon: flag };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const [name = "prod"] = positionals;
  const request = { name, signal, command: `make upgrade STACK=${name}`, log: console.log };
  signal.addEventListener("abort", () => {
    console.log("\nstopping; an installation or update that has started ends first …");
  });
  console.log(`reading the stack ${name} and its cluster …`);
  try {
    await withStack(request, async (stack) => {
      const journal = await Journal.read(stack.api);
      await (values.abandon ? abandon(stack, journal) : upgrade(stack, journal, values));
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new Error("Interrupted. The same command continues the upgrade.", { cause: error });
  }
  return 0;
});
