import { command } from "../base/command/runMain";
import { run } from "../commands/feature/run";

/* Alias of `hybrid feature`. */

command((interruption) => {
  const [stack, ...args] = process.argv.slice(2);
  if (stack === undefined || args.length === 0) {
    throw new Error("usage: node start.js cli/feature/main.ts <stack> <feature> [argument]…");
  }
  return run({ directory: process.cwd(), stack, args, interruption });
});
