import { command } from "../shared/command";
import { run } from "./run";

/* Alias of `hybrid feature`. */

command((interruption) => {
  const [stack, ...args] = process.argv.slice(2);
  if (stack === undefined || args.length === 0) {
    throw new Error("usage: node start.js cli/feature/main.ts <stack> <feature> [argument]…");
  }
  return run({ directory: process.cwd(), stack, args, interruption });
});
