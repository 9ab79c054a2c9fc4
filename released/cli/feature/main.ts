import { runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid feature`. */

runAlias(([stack, ...args]) => {
  if (stack === undefined || args.length === 0) {
    throw new Error("usage: node start.js cli/feature/main.ts <stack> <feature> [argument]…");
  }
  return ["feature", "--stack", stack, "--", ...args];
});
